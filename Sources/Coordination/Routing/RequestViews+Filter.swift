import TorcRequests

extension UnsafeBufferPointer<RequestView> {
    /// Calls `body` with a buffer of the matching requests, if there are any.
    func filtered(_ matches: (RequestView) -> Bool, _ body: (UnsafeBufferPointer<RequestView>) -> Void) {
        withUnsafeTemporaryAllocation(of: RequestView.self, capacity: count) { found in
            var count = 0
            for request in self where matches(request) {
                found.initializeElement(at: count, to: request)
                count += 1
            }
            if count > 0 { body(UnsafeBufferPointer(rebasing: found[..<count])) }
        }
    }
}
