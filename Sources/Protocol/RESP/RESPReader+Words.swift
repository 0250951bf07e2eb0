extension RESPReader {
    /// Shows the words of a command where they lie, if it has come whole and has a few short ones.
    /// - Parameters:
    ///   - offset: of its beginning, behind the last command that was handed out.
    ///   - take: also gets how many bytes it has.
    /// - Returns: what `take` returned; false where it was not called.
    package func showWords(behind offset: Int, _ take: (UnsafeBufferPointer<UnsafeRawBufferPointer>, _ size: Int) -> Bool) -> Bool
    {
        guard let start = nextStart.map({ $0 + offset }) else { return false }
        return withBytes { bytes in
            var scanner = RESPScanner(bytes: bytes, position: start)
            // More would not be on the stack.
            guard let count = scanner.count(), count <= 64 else { return false }
            return withUnsafeTemporaryAllocation(of: UnsafeRawBufferPointer.self, capacity: 64) { words in
                for index in 0..<count {
                    guard let word = scanner.bulk(max: min(bulkBytesMax, Self.largeBytesMin - 1)) else { return false }
                    words.initializeElement(at: index, to: UnsafeRawBufferPointer(rebasing: bytes[word]))
                }
                return take(UnsafeBufferPointer(rebasing: words[..<count]), scanner.position - start)
            }
        }
    }
}
