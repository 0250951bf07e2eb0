/// A key as DUMP gives it.
package struct DumpedKey {
    package let name: [UInt8]
    package let payload: [UInt8]
    /// In Unix milliseconds.
    package let expiry: UInt64?

    package init(name: [UInt8], payload: [UInt8], expiry: UInt64?) {
        (self.name, self.payload, self.expiry) = (name, payload, expiry)
    }
}
