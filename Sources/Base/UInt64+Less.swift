extension UInt64 {
    /// Subtracts, but not below 0.
    package func less(_ other: UInt64) -> UInt64 { self - Swift.min(self, other) }
}
