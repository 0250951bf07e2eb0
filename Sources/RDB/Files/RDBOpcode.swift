/// The first byte of a record that is not a key. Redis assigns the numbers: do not change them.
enum RDBOpcode: UInt8 {
    /// It has no data, and says that Redis must not evict the next key.
    case protectedKey = 241
    /// Valkey gives these two numbers other meanings.
    case hashTemplate = 242
    case keyMetadata = 243
    case slotSizes = 244
    case library = 245
    case moduleData = 247
    case idleTime = 248
    case frequency = 249
    case property = 250
    case databaseSizes = 251
    case expiryInMilliseconds = 252
    case expiryInSeconds = 253
    case database = 254
    case end = 255
}
