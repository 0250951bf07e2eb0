import TorcConsole
import TorcRDB

/// All that a source holds. It can be read more than once.
package protocol Snapshot {
    /// - Parameter take: gets each record, and the part of the whole that has been read.
    func forEach(_ take: (RDBRecord, _ part: Double) throws(CLIError) -> Void) throws(CLIError)
}

/// Reads a running server key by key. Each key is as it was at some moment of the scan, and may be given twice.
struct ScannedSnapshot: Snapshot {
    let source: SourceServer

    func forEach(_ take: (RDBRecord, Double) throws(CLIError) -> Void) throws(CLIError) {
        let counts: [(database: Int, keys: Int)] = try source.keyCounts().filter {
            source.url.database ?? $0.database == $0.database
        }
        var (done, all): (Int, Int) = (0, max(1, counts.reduce(0) { $0 + $1.keys }))
        for text in try source.libraries() { try take(.library(text), 0) }
        for (database, _) in counts {
            try source.scan(database) { page throws(CLIError) in
                for group in try source.groups(of: page, in: database) {
                    for case let key? in try source.read(group, in: database) {
                        (done, all) = (done + 1, max(all, done + 1))
                        try take(.key(key), Double(done) / Double(all))
                    }
                }
            }
        }
    }
}
