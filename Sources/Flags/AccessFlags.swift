/// What the command line of a client says of its user and of TLS.
package struct AccessFlags {
    package var user: String?
    package var passwordFile: String?
    package var usesTLS = false
    package var caFile: String?
    package var certificateFile: String?
    package var keyFile: String?
    package var serverName: String?

    package init() {}

    package static func flags<Options>(at path: WritableKeyPath<Options, AccessFlags>) -> [Flag<Options>] {
        func text(_ name: String, _ placeholder: String, _ field: WritableKeyPath<Self, String?>, _ help: String) -> Flag<Options>
        {
            .value(name, placeholder, path.appending(path: field), .text, help)
        }
        return [
            text("user", "NAME", \.user, "logs in as that user; asks for the password unless it is given"),
            text("password-file", "FILE", \.passwordFile, "a file with the password; or set TORC_PASSWORD"),
            .toggle("tls", path.appending(path: \.usesTLS), "encrypts, and verifies each node; the flags below imply it"),
            text("tls-ca", "FILE", \.caFile, "the authorities to trust (default: those of the system)"),
            text("tls-cert", "FILE", \.certificateFile, "a certificate, for nodes that ask clients for one"),
            text("tls-key", "FILE", \.keyFile, "the private key of that certificate"),
            text("tls-name", "NAME", \.serverName, "the name in all nodes' certificates (default: the host of each)"),
        ]
    }
}
