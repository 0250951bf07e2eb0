/// What a write does to an entry of its slot, once it is committed.
package struct NameEvent: Equatable, Sendable {
    package let kind: KeyEvent.Kind
    package let name: [UInt8]
    package let slot: Slot?

    package init(kind: KeyEvent.Kind, name: [UInt8], slot: Slot? = nil) { (self.kind, self.name, self.slot) = (kind, name, slot) }
}
