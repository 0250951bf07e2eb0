import TorcBase

/// A list of byte strings in one buffer, so that an element costs no allocation.
package struct RDBStrings: Equatable, Sendable {
    /// The strings as buffers. It is valid only inside `withView`.
    package struct View: RandomAccessCollection {
        fileprivate let bytes: UnsafeRawBufferPointer
        fileprivate let ends: [Int]

        package var startIndex: Int { 0 }
        package var endIndex: Int { ends.count }

        package subscript(index: Int) -> UnsafeRawBufferPointer {
            UnsafeRawBufferPointer(rebasing: bytes[(index == 0 ? 0 : ends[index - 1])..<ends[index]])
        }
    }

    private var bytes: [UInt8] = []
    private var ends: [Int] = []

    package init() {}

    package var count: Int { ends.count }

    /// Of all strings together.
    package var byteCount: Int { bytes.count }

    package mutating func append(_ string: UnsafeRawBufferPointer) {
        bytes.append(buffer: string)
        ends.append(bytes.count)
    }

    package func withView<Result, Failure: Error>(_ body: (View) throws(Failure) -> Result) throws(Failure) -> Result {
        try bytes.withUnsafeBufferPointer { buffer throws(Failure) in
            try body(View(bytes: UnsafeRawBufferPointer(buffer), ends: ends))
        }
    }
}
