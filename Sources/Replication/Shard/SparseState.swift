/// Fields that few of the 16,384 shards need at a time. Their object exists only while one of them differs from its default, so a
/// shard at rest pays for one pointer.
protocol SparseState: AnyObject {
    init()
    /// Whether all fields have their default values.
    var isEmpty: Bool { get }
}

extension SparseState {
    /// Changes a field of `part`, and creates or releases the object as needed.
    /// - Parameter isNeeded: whether the new value differs from the default.
    static func change(_ part: inout Self?, isNeeded: Bool, _ body: (Self) -> Void) {
        guard let here = part ?? (isNeeded ? Self() : nil) else { return }
        body(here)
        part = here.isEmpty ? nil : here
    }
}
