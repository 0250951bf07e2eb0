import TorcModel
import TorcWire

/// What a message of a peer or a request of a client says of one slot.
protocol SlotMessage {
    var slot: Slot { get }
    /// Whether it brings a request that will be remembered.
    var isRemembered: Bool { get }
}

extension SlotMessage {
    var isRemembered: Bool { false }
}

extension Append: SlotMessage {
    var isRemembered: Bool { entry.map { !$0.request.isOfPrimary } ?? false }
}

extension SlotPosition: SlotMessage {}
extension RequestView: SlotMessage {}
