/// One clear error for clients who are too many, before it is known what they speak.
package enum Refusal {
    /// In Redis's words.
    package static let tooManyClients = Array("-ERR max number of clients reached\r\n".utf8)
}
