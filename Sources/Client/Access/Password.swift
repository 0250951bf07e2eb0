/// Text that `print`, `dump` and string interpolation do not show, whatever it is a part of.
struct Password: Sendable, CustomStringConvertible, CustomReflectable {
    let text: String

    var description: String { "(hidden)" }
    var customMirror: Mirror { Mirror(self, children: []) }
}
