import CTorcExpat

/// An element of an S3 reply, without its attributes.
struct XMLTree: Equatable {
    /// The elements that are open, innermost last. The first is the document.
    private final class Stack {
        var open: [XMLTree] = [XMLTree(name: "")]
        var isTooDeep: Bool = false

        static func of(_ pointer: UnsafeMutableRawPointer?) -> Stack? {
            pointer.map { Unmanaged<Stack>.fromOpaque($0).takeUnretainedValue() }.flatMap { $0.isTooDeep ? nil : $0 }
        }
    }

    private static let depthMax: Int = 32

    let name: String
    private(set) var text: String = ""
    private(set) var children: [XMLTree] = []

    private init(name: String) { self.name = name }

    /// Nil unless the bytes are a whole document. White space may precede it, since S3 sends some during a long request.
    init?(_ bytes: [UInt8]) {
        guard let parser = XML_ParserCreate(nil) else { return nil }
        defer { XML_ParserFree(parser) }
        let stack: Stack = Stack()
        XML_SetUserData(parser, Unmanaged.passUnretained(stack).toOpaque())
        XML_SetStartElementHandler(parser) { pointer, name, _ in
            guard let stack = Stack.of(pointer), let name else { return }
            stack.open.append(XMLTree(name: String(cString: name)))
            stack.isTooDeep = stack.open.count > XMLTree.depthMax
        }
        XML_SetEndElementHandler(parser) { pointer, _ in
            guard let stack = Stack.of(pointer), let element = stack.open.popLast() else { return }
            stack.open[stack.open.count - 1].children.append(element)
        }
        XML_SetCharacterDataHandler(parser) { pointer, start, count in
            guard let stack = Stack.of(pointer) else { return }
            let piece: UnsafeRawBufferPointer = UnsafeRawBufferPointer(start: start, count: Int(count))
            stack.open[stack.open.count - 1].text += String(decoding: piece, as: UTF8.self)
        }
        let document: [CChar] = bytes.drop { $0 <= UInt8(ascii: " ") }.map(CChar.init(truncatingIfNeeded:))
        guard let count = Int32(exactly: document.count), XML_Parse(parser, document, count, 1) == XML_STATUS_OK,
            !stack.isTooDeep, let root = stack.open[0].children.first
        else { return nil }
        self = root
    }

    /// The text of the first child with that name.
    subscript(child: String) -> String? { children.first { $0.name == child }?.text }

    static func escape(_ text: String) -> String {
        text.unicodeScalars.map { "&<>".unicodeScalars.contains($0) ? "&#\($0.value);" : String($0) }.joined()
    }
}
