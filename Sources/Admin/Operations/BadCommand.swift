/// Why an operator's command is none that a node carries out.
package struct BadCommand: Error, Equatable {
    /// For a person.
    package let reason: String

    package init(_ reason: String) { self.reason = reason }
}
