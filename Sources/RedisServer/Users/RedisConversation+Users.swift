import TorcConnections
import TorcProtocol
import TorcRedis
import TorcRequests

extension RedisConversation {
    var user: [UInt8] { clients.connection(at: place)?.user ?? User.defaultName }

    func obey(_ rights: Rights?) -> Bool {
        let rights: Rights? = session.isOfReplica ? Rights.readOnly(rights) : rights
        guard rights !== session.rights else { return true }
        session.rights = rights
        ahead.rights = rights
        reader.isOfGuest = rights?.isOfGuest == true
        guard let rights else { return true }
        var commands = [job, nextJob].flatMap { $0?.sentCommand?.procedure.commands ?? [] }.map(Demand.command)
        if session.listening.contains(.monitor) { commands.append(Demand("monitor")) }
        return rights.denial(of: commands, in: session.database) == nil
            && subscriber?.topics.all.allSatisfy { rights.allows(listeningTo: $0.0) } != false
    }

    func logIn(_ call: LoginCall) {
        let access: Access = clients.access
        if call.user == nil, access.book[User.defaultName]?.needsPassword == false {
            return access.isKnown ? refuse(.needlessPassword) : answer(call, Denial(.tooEarly))
        }
        schedule(
            ClosureJob { conversation in
                access.logIn(at: conversation.place, as: call.user ?? User.defaultName, call.password) { denial in
                    conversation.end { conversation.answer(call, denial) }
                }
            })
    }

    private func answer(_ call: LoginCall, _ denial: Denial?) {
        if denial?.reason == .tooEarly { return awaitRing { [unowned self] in logIn(call) } }
        if let denial { return denial.reason == .tooManyLogins ? failSetup(denial.fault) : refuse(denial.fault) }
        var writer = RESPWriter(session.version)
        catchUp()
        session.welcome(call, &writer)
        say(writer.output)
    }

    /// Logs the flushes that the client's scripts ran at the leader, and the ACL denials that they met.
    func noteScriptReports(in outcome: Outcome) {
        if let tracker { redis.tracking.track(readsOf: outcome, for: tracker) }
        FlushWatch.observe(outcome, sentOn: clients.connection(at: place), to: clients.ring)
        for denial in outcome.procedureReply?.denials.compactMap(Denial.init(bytes:)) ?? [] {
            clients.access.note(denial, in: .lua, at: place)
        }
    }
}
