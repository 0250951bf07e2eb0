import TorcModel
import TorcRequests

extension RESPReader {
    /// Takes the next commands without a copy of their messages, as long as they are PUBLISH and lie there whole.
    /// - Parameter take: is shown channel and message; returns whether to go on with the next.
    @inline(__always)
    package func takePublications(_ take: (Topic, UnsafeRawBufferPointer) -> Bool) {
        withBytes { bytes in
            while let command = publication(in: bytes), let message = command.value {
                skip(command)
                let channel = Topic(.channel, Array(UnsafeRawBufferPointer(rebasing: bytes[command.key])))
                guard take(channel, UnsafeRawBufferPointer(rebasing: bytes[message])) else { return }
            }
        }
    }

    /// Whether `takePublications` would take any.
    package var hasPublication: Bool { withBytes { publication(in: $0) != nil } }

    private func publication(in bytes: UnsafeRawBufferPointer) -> PlainCommand? {
        guard let start = nextStart else { return nil }
        var scanner = RESPScanner(bytes: bytes, position: start)
        // `publish` and CR, the first letter in the lowest place.
        let (publish, lowercase): (UInt64, UInt64) = (0x0D68_7369_6C62_7570, 0x0020_2020_2020_2020)
        guard scanner.count() == 3, let name = scanner.bulk(max: 7), name.count == 7,
            UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: name.lowerBound, as: UInt64.self)) | lowercase == publish,
            let channel = scanner.bulk(max: Topic.nameBytesMax), let message = scanner.bulk(max: bulkBytesMax)
        else { return nil }
        return PlainCommand(key: channel, value: message, start: start, end: scanner.position)
    }
}
