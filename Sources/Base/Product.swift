/// What all programs of this project are called together, and which release they are.
package enum Product {
    package static let version = "0.4.0"
}
