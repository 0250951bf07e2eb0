/// What a node has too little left of to take more data.
package enum Shortage: UInt8, Sendable, CaseIterable {
    // The numbers are on the wire: do not change them. 0 says that there is none.
    case disk = 1
    case memory = 2
    /// Of what is kept free for the node itself, half is gone.
    case endOfDisk = 3
}
