import TorcModel

extension RESPReader {
    /// Shows the words of a command where they lie, if it has come whole and has a few short ones.
    /// - Parameters:
    ///   - offset: of its beginning, behind the last command that was handed out.
    ///   - take: also gets the command's bytes, which stay where they are until more are appended.
    /// - Returns: what `take` returned; false where it was not called.
    @inline(__always)
    package func showWords(
        behind offset: Int, _ take: (UnsafeBufferPointer<UnsafeRawBufferPointer>, _ resp: UnsafeRawBufferPointer) -> Bool
    ) -> Bool {
        guard let start = nextStart.map({ $0 + offset }) else { return false }
        return withBytes { $0.withCommand(at: start, bulkBytesMax: min(bulkBytesMax, Self.largeBytesMin - 1), take) ?? false }
    }

    /// The same for a command with any number of arguments.
    package func showArguments(
        behind offset: Int, _ take: (UnsafeBufferPointer<UnsafeRawBufferPointer>, _ resp: UnsafeRawBufferPointer) -> Bool
    ) -> Bool {
        guard let start = nextStart.map({ $0 + offset }) else { return false }
        return withBytes {
            $0.withLongCommand(at: start, bulkBytesMax: min(bulkBytesMax, Self.largeBytesMin - 1)) { arguments, resp in
                resp.count <= commandBytesMax && take(arguments, resp)
            } ?? false
        }
    }
}
