import TorcRequests

extension LoginCall {
    /// Reads HELLO. Without its option AUTH there is no user.
    /// - Parameter present: the connection's version, which stays unless the command names another.
    init(hello command: RESPCommand, from present: RESPVersion) throws(RedisFault) {
        var version: RESPVersion = present
        if command.count > 1 {
            guard let number = command.slice(1).integer else {
                throw RedisFault("ERR Protocol version is not an integer or out of range")
            }
            guard let chosen = RESPVersion(rawValue: Int(clamping: number)) else {
                throw RedisFault("NOPROTO unsupported protocol version")
            }
            version = chosen
        }
        var (user, password, name): ([UInt8]?, [UInt8], [UInt8]?) = (nil, [], nil)
        var index: Int = 2
        while index < command.count {
            let option: ArraySlice<UInt8> = command.slice(index)
            if option.means("auth"), index + 2 < command.count {
                (user, password) = (command[index + 1], command[index + 2])
                index += 3
            } else if option.means("setname"), index + 1 < command.count {
                name = try RedisSession.checkedName(command[index + 1])
                index += 2
            } else {
                throw RedisFault("ERR Syntax error in HELLO option '", option, "'")
            }
        }
        self.init(user: user, password: password, version: version, clientName: name)
    }
}

extension RedisFault {
    package static let needlessPassword: RedisFault = RedisFault(
        "ERR AUTH <password> called without any password configured for the default user. "
            + "Are you sure your configuration is correct?")
    static let helloWithoutLogin: RedisFault = RedisFault(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> "
            + "option can be used to authenticate the client and select the RESP protocol version at the same time")
}
