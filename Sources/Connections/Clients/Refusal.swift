/// The error for a client beyond the connection limit, before its protocol is known.
package enum Refusal {
    /// In Redis's words.
    package static let tooManyClients = Array("-ERR max number of clients reached\r\n".utf8)
}
