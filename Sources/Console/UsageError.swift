/// A command that cannot be understood; one line that says how it should look.
package struct UsageError: Error, Equatable {
    package let message: String

    package init(_ message: String) { self.message = message }
}
