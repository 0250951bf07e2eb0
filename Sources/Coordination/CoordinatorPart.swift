import TorcReplication
import TorcServing

/// One job of the coordinator, with state of its own.
package class CoordinatorPart {
    final let service: ShardService
    final let replicator: Replicator
    /// Not retained, since the coordinator owns the part.
    private var owner: Unmanaged<Coordinator>?

    init(_ service: ShardService) { (self.service, replicator) = (service, service.replicator) }

    final var coordinator: Coordinator { owner.unsafelyUnwrapped.takeUnretainedValue() }
    final func attach(to coordinator: Coordinator) { owner = Unmanaged.passUnretained(coordinator) }
}
