/// How a client behaves.
public struct ClientOptions: Sendable {
    /// How long a request may take, the time to find a server that answers included.
    public var timeout: Duration
    /// How long one server may take to accept a connection, the handshake of TLS included.
    public var connectTimeout: Duration
    /// How soon after connecting, and then how often, a server is asked which others there are.
    public var learnDelay: Duration
    public var learnInterval: Duration
    /// Whose keys are read and written, 0 to 255. Database 0 is spread over the ring; each of the others lives in one slot, so any
    /// of its keys can be written in one step.
    public var database: Int
    /// As whom each connection logs in; nil: `default`.
    public var user: String?
    /// Printing the options does not show it. Without `tls` it crosses the network in the clear.
    public var password: String? {
        get { secret?.text }
        set { secret = newValue.map(Password.init) }
    }
    /// Nil: plain text.
    public var tls: TorcTLS?
    private var secret: Password?

    public init(
        timeout: Duration = .seconds(5), connectTimeout: Duration = .seconds(1),
        learnDelay: Duration = .milliseconds(100), learnInterval: Duration = .seconds(10), database: Int = 0,
        user: String? = nil, password: String? = nil, tls: TorcTLS? = nil
    ) {
        self.timeout = timeout
        self.connectTimeout = connectTimeout
        self.learnDelay = learnDelay
        self.learnInterval = learnInterval
        self.database = database
        self.user = user
        self.tls = tls
        self.password = password
    }
}
