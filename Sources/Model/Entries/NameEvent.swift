/// What a write does to an entry of its slot, once it is committed.
package struct NameEvent: Equatable, Sendable {
    package let kind: KeyEvent.Kind
    package let name: [UInt8]

    package init(kind: KeyEvent.Kind, name: [UInt8]) {
        self.kind = kind
        self.name = name
    }
}
