/// How long to wait for an element. Waiting also ends when the task is cancelled; what was taken by then is returned.
public struct TorcWait: Equatable, Sendable {
    let limit: Duration?

    public static var forever: TorcWait { TorcWait(limit: nil) }

    public static func upTo(_ limit: Duration) -> TorcWait { TorcWait(limit: limit) }
}
