import TorcConsole

/// Bytes that are read once, from their beginning.
package protocol ByteSource: AnyObject {
    /// What messages call it.
    var name: String { get }
    /// Nil for a pipe.
    var size: UInt64? { get }
    /// So many bytes, and fewer only at the end.
    func read(_ count: Int) throws(CLIError) -> [UInt8]
}

/// A file that is being written. It appears under its name only at `finish`.
package protocol ByteSink: AnyObject {
    var name: String { get }
    func write(_ bytes: [UInt8]) throws(CLIError)
    func finish() throws(CLIError)
    func discard()
}

extension BackupFile: ByteSource, ByteSink {}

/// Shows on a terminal how much of a source has been read.
package final class ProgressSource: ByteSource {
    private let source: any ByteSource
    private var progress: ProgressLine
    private var readCount: UInt64 = 0
    package let size: UInt64?

    package init(_ source: any ByteSource, step: String) {
        (self.source, size, progress) = (source, source.size, ProgressLine(step))
    }

    deinit { progress.end() }

    package var name: String { source.name }

    package func read(_ count: Int) throws(CLIError) -> [UInt8] {
        let bytes: [UInt8] = try source.read(count)
        readCount += UInt64(bytes.count)
        // Small files would only make the line flicker.
        if readCount > 1 << 20, let size { progress.show(Double(readCount) / Double(max(size, readCount)), bytes: readCount) }
        return bytes
    }
}
