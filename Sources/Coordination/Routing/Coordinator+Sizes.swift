import TorcBase
import TorcModel

/// The coordinator's part in keeping large keys and values from nodes below `FeatureLevel.five`. `WriteSets+Sizes` is the primary's.
extension Coordinator {
    /// Why a client's operation cannot be sent because of its keys or its size, or nil if it can.
    func refusal(bySizeOf operation: Operation, key: [UInt8], in slot: Slot, isRetry: Bool) -> Outcome? {
        let sizes: OperationSizes = OperationSizes(of: operation, key: key, in: slot)
        guard !sizes.namesOwnEntry else { return .refused(.reservedKey) }
        guard sizes.exceedsFormerLimits, let reason = obstacleToLargeSizes else { return nil }
        return isRetry ? .unknown(reason) : .unavailable(reason)
    }

    /// A primary logs only the fault with which it refuses a size. Where the ring's level is the cause, the client hears that instead.
    func explained(_ outcome: Outcome) -> Outcome {
        switch outcome {
        case .refused(.valueTooLong), .refused(.batchTooLarge), .refused(.procedureTooLarge):
            obstacleToLargeSizes.map { .unavailable($0) } ?? outcome
        default: outcome
        }
    }

    private var obstacleToLargeSizes: String? {
        service.obstacle(.five).map {
            "keys above 4 KiB, and values, commands or replies above 16 MiB, need a newer release on all nodes: \($0)"
        }
    }
}
