import TorcModel
import TorcRequests

/// What a write requires of the entry that it finds.
extension Write {
    /// Whether the result depends on that entry.
    var needsPresent: Bool {
        guard case .any = condition, !answersOld, lifetime != .kept else { return true }
        switch action {
        case .set, .delete: return false
        case .read, .keep, .add, .addDecimal, .append, .overwrite: return true
        }
    }

    /// Other writes replace or remove an entry of any type, or change its expiry.
    private var needsString: Bool {
        if condition.comparesValue { return true }
        switch action {
        case .read: return false
        case .set, .delete, .keep: return answersOld
        case .add, .addDecimal, .append, .overwrite: return true
        }
    }

    /// - Parameter showsValue: false if a conflict need not carry the value of a paged string.
    /// - Returns: the answer if the write cannot take effect on `entry`.
    func rejection(by entry: DraftEntry, in draft: Draft, showsValue: Bool = true) -> WriteAnswer? {
        if entry.isOfOtherType, needsString { return .refused(.wrongType) }
        if case .any = condition { return nil }
        if entry.isPagedString, !condition.comparesValue, let head = draft.copy(of: entry) {
            if condition.isMet(by: head) { return nil }
            if !showsValue { return .conflict(.replaced(head.version)) }
        }
        let present: Entry?
        do { present = try draft.joinedCopy(of: entry) } catch { return .refused(error) }
        return condition.isMet(by: present) ? nil : .conflict(Present(present))
    }

    /// The expiry that the write gives `entry`, or nil for none.
    func expiry(of entry: DraftEntry, at now: Timestamp) -> Timestamp? {
        switch lifetime {
        case .forever: return nil
        case .kept: return entry.expiry
        case .until(let time): return time
        case .milliseconds(let milliseconds):
            let (sum, overflow): (UInt64, Bool) = now.milliseconds.addingReportingOverflow(milliseconds)
            return Timestamp(milliseconds: overflow ? .max : sum)
        }
    }
}

extension Expectation {
    fileprivate var comparesValue: Bool { if case .value = self { true } else { false } }

    /// - Parameter present: nil if the key is missing or has expired.
    fileprivate func isMet(by present: Entry?) -> Bool {
        switch self {
        case .any: return true
        case .absent: return present == nil
        case .present: return present != nil
        case .value(let value): return present?.value == value
        case .version(let version): return present?.version == version
        }
    }
}
