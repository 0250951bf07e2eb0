/// What needs a connection to itself, since nothing else could be answered on it meanwhile. It lives on the client's loop.
protocol SideTask: AnyObject {
    /// Whether it can go on a line that has spoken JSON.
    var speaksJSON: Bool { get }
    /// Whether it goes on with another line where one is lost.
    var mayBeginAgain: Bool { get }
    func begin(on line: SideLine)
    func take(_ bytes: UnsafeRawBufferPointer) -> SideStep
    /// Its caller wants no more.
    /// - Returns: whether it has ended by that.
    func cancel(on line: SideLine?) -> Bool
    /// The end.
    func fail(_ error: TorcError)
}

enum SideStep {
    case goesOn
    case ended(leavesLineUsable: Bool)
    /// This line is of no use; another one may be.
    case broken(String)
}
