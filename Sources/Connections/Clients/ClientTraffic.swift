/// What the node has read from its clients and sent to them, in all protocols and without the overhead of TLS.
package struct ClientTraffic {
    package private(set) var inputBytes: Int = 0
    package private(set) var outputBytes: Int = 0
    package private(set) var reads: Int = 0
    package private(set) var writes: Int = 0

    mutating func noteRead(_ bytes: Int) {
        inputBytes &+= bytes
        reads &+= 1
    }

    mutating func noteWrite(_ bytes: Int) {
        outputBytes &+= bytes
        if bytes > 0 { writes &+= 1 }
    }

    package init() {}
}
