import TorcCrypto
import TorcUV

/// Passwords and secrets. Their files are read once for the process, since they may be pipes.
extension Startup {
    static func readPassword(_ options: NodeOptions) throws(StartError) -> [UInt8]? {
        guard options.passwordFile != nil || !options.resetsUsers else {
            throw StartError("-reset-users needs -password-file", code: StartError.badUsage)
        }
        return try readPassword(in: options.passwordFile, of: "-password-file")
    }

    static func readPassword(in path: String?, of flag: String) throws(StartError) -> [UInt8]? {
        guard let file = path.map(PrivateFile.init) else { return nil }
        do throws(PrivateFile.Failure) {
            let lines = try file.lines()
            guard lines.count == 1 else { throw file.failure("expected one line with the password, found \(lines.count)") }
            return lines[0]
        } catch {
            throw StartError("\(flag) \(error)", code: StartError.badUsage)
        }
    }

    static func readKeyring(_ options: NodeOptions) throws(StartError) -> LinkKeys {
        guard let path = options.secretFile else { return LinkKeys() }
        do { return try LinkKeys(Keyring(reading: PrivateFile(path))) } catch {
            throw StartError("-secret-file \(error is CryptoError ? "\(path): " : "")\(error)", code: StartError.badUsage)
        }
    }

    /// - Parameter folder: locked by this process.
    func loadSecrets(from folder: String) throws(StartError) {
        try trust.loadSecrets(from: folder)
        guard trust.secrets.state.source == .folder, options.secretFile != nil else { return }
        log.warning("uses the secret that torc secret change left in the data folder: put that one alone into -secret-file")
    }

    /// Only the secret is asked for. The users may not be known before the node has joined, so clients of other machines are
    /// refused one by one for as long as there is no password.
    func checkExposure(of addresses: [SocketAddress]) throws(StartError) {
        guard !addresses.allSatisfy(\.isLoopback), !options.insecure, trust.keyring.accepts(.plain) else { return }
        let remedy = options.secretFile == nil ? "give -secret-file and -password-file" : "remove none from the -secret-file"
        throw StartError(
            "-addr \(options.address) can be reached by other machines, and anybody there could join the ring: "
                + "\(remedy), or give -insecure if the network is trusted",
            code: StartError.badUsage)
    }
}
