/// What a flush across shards removes. The numbers are on disk, in a `Vote`: do not change them.
package enum FlushScope: UInt8, Sendable {
    case databaseZero = 2
    case allDatabases = 3
}
