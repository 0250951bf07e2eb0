import TorcAdmin
import TorcControl
import TorcInterface
import TorcWire

/// Settings, users and operations, as the server and Control see them.
extension RingNode {
    /// Nil until the ring has any; each node then goes by its flags.
    package var sharedSettings: RingSettings? { replicatedSettings.current }
    package var replicas: Int { placementRules.replicas }
    package var users: RingUsers? { replicatedUsers.latest }
    /// Until then the ring may have other users than `users` says.
    package var knowsUsers: Bool { isInRing }
    package var slotsWithoutMajority: Int { replicator.reporter.slotsWithoutMajority }

    package var nonMemberReason: String? {
        if settings.isGateway { return "this is a gateway, which has no say in the ring: ask one of its nodes" }
        return isInRing ? nil : "this node is in no ring yet"
    }

    package func changeUsers(_ change: @escaping ReplicatedUsers.Change, _ completion: @escaping ReplicatedUsers.Completion) {
        replicatedUsers.change(change, completion)
    }

    package func refreshUsers(then completion: @escaping () -> Void) { replicatedUsers.refresh(then: completion) }

    /// `onAdministered` gets the answer, once.
    package func administer(_ text: String, token: UInt64) {
        do { perform(try AdminOperation.read(text), token: token) } catch { onAdministered(token, .refused(error.reason)) }
    }

    package func perform(_ operation: AdminOperation, token: UInt64, onStored: @escaping (SettingsChange) -> Void = { _ in }) {
        administration.perform(operation) { [unowned self] answer in
            if case .change(let change) = operation, case .told = answer { onStored(change) }
            onAdministered(token, answer)
        }
    }

    package func purge(_ completion: @escaping (PurgeReport) -> Void) {
        Purge(local: self, surveys: surveys, replicator: replicator).run(completion)
    }

    package func answer(_ question: PeerQuestion, _ completion: @escaping (PeerAnswer) -> Void) {
        switch question {
        case .sizes(let slots):
            completion(
                .sizes(replicator.reporter.sizes(of: slots), transferRate: UInt64(max(settings.replication.transferRate, 0))))
        case .copy(let key, let database):
            completion(.copy(service.keyspace.copy(of: database.name(of: key), in: database.slot(of: key))))
        case .mayShardAutomatically:
            completion(
                settings.layout == .always
                    ? .refused(settings.redirectsClients ? "-redis-cluster" : "-sharding always") : .done(""))
        case .leave: leaveConsent.leave(completion)
        case .stay: completion(leaveConsent.cancel())
        case .mayLeave(let node): completion(leaveConsent.mayLeave(node))
        case .departed(let proof): completion(departure.onProof(proof))
        case .command(let question) where question.command[0].elementsEqual("info".utf8):
            service.provisional.afterCommits { [unowned self] _ in completion(.rows(answerCommand(question))) }
        case .command(let question): completion(.rows(answerCommand(question)))
        }
    }
}

extension RingNode: UserStore {
    package var isReady: Bool { phase == .ready }
}
