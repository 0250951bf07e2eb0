/// Decides when a connection's next command is taken up in a ring of several shards (docs/design/parallel-commit.md#order).
///
/// Invariant: while a request is open, no command is taken up unless both can touch only the same slot. A slot never splits, so its
/// leader keeps that order through any change of the ring.
package struct OrderGate {
    package enum Verdict: Equatable {
        /// Until all open requests are answered.
        case wait
        /// By itself, or with those behind it that keep to `openSlot`.
        case send
        /// With up to so many of the commands behind it, as one bundle.
        case bundle(unitsMax: Int)
    }

    private static let unitsLimit: Int = 1_024

    /// The one slot that the open requests can touch; nil if they may touch any.
    package private(set) var openSlot: Slot?
    /// Halved when a bundle is declined, until the command that needs the general route is alone.
    private var unitsMax: Int = OrderGate.unitsLimit
    private var hasOpenBundle: Bool = false
    #if DEFECTS
        package var defect: Defect?
    #endif

    package init() {}

    /// False while the next bundle is likely to be declined too.
    package var isBundlingWell: Bool { unitsMax == Self.unitsLimit }

    /// - Parameters:
    ///   - slot: of the keys that the command names; nil if they are in several.
    ///   - isScript: a script shows only by running whether it keeps to that slot.
    ///   - mayBundle: whether commands that could go with it have arrived.
    package mutating func admit(to slot: Slot?, isScript: Bool, hasOpenRequests: Bool, mayBundle: Bool) -> Verdict {
        guard !hasOpenBundle || has(.passOpenBundles) else { return .wait }
        let slot: Slot? = isScript && !has(.trustScripts) ? nil : slot
        guard !hasOpenRequests else { return slot != nil && (slot == openSlot || has(.passOpenRequests)) ? .send : .wait }
        openSlot = slot
        guard mayBundle else { return .send }
        guard unitsMax > 1 else {
            unitsMax = 2
            return .send
        }
        return .bundle(unitsMax: unitsMax)
    }

    /// Its commands stay in the input until it has ended, and must not be taken up again.
    package mutating func onBundleSent() { hasOpenBundle = true }

    /// - Parameter isDeclined: true if nothing was done, because one of its commands needs the general route.
    package mutating func onBundleEnded(unitCount: Int, isDeclined: Bool) {
        hasOpenBundle = false
        unitsMax = isDeclined ? unitCount / 2 : min(2 * unitsMax, Self.unitsLimit)
    }

    @inline(__always)
    private func has(_ defect: Defect) -> Bool {
        #if DEFECTS
            self.defect == defect
        #else
            false
        #endif
    }
}
