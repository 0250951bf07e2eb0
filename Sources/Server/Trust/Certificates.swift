import Glibc
import TorcConnections
import TorcCrypto
import TorcUV

/// The certificate that clients are shown, kept up with its files.
///
/// The files are looked at each second, through symbolic links, which is how most tools swap them. Looking and reading happen
/// beside the loop. `context` is only ever replaced by a usable one; open connections keep theirs.
final class Certificates {
    private struct Files: Sendable {
        let certificate: String, key: String, authority: String?

        /// Changes when one of them does.
        var stamp: [Int] {
            [certificate, key, authority].flatMap { path -> [Int] in
                var status = stat()
                guard let path, stat(path, &status) == 0 else { return [0] }
                return [Int(truncatingIfNeeded: status.st_ino), status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec]
            }
        }

        func load() -> Result<TLSContext, TLSError> {
            Result { () throws(TLSError) in try .server(certificateFile: certificate, keyFile: key, authorityFile: authority) }
        }
    }

    // In seconds.
    private static let day: Int64 = 86_400
    private static let warningTime = 14 * day
    /// A certificate that is not valid yet becomes usable without a change of its file.
    private static let retryTime: Int64 = 60

    private(set) var context: TLSContext
    /// Why the files as they are now cannot be used.
    private(set) var problem: TLSError?
    private let files: Files
    private let loop: Loop
    private let log: Logger
    private var stamp: [Int]
    private var isLooking = false
    private var isAsked = false
    private var lookedAt: Int64 = 0
    private var retryAt = Int64.max
    private var warnAt: Int64 = 0

    /// Nil: no TLS for clients was asked for.
    init?(_ options: NodeOptions, _ loop: Loop, log: Logger) throws(StartError) {
        if options.tlsCertificate == nil, options.tlsKey == nil, options.tlsAuthority == nil, !options.tlsOnly { return nil }
        guard let certificate = options.tlsCertificate, let key = options.tlsKey else {
            throw StartError("TLS for clients needs both -tls-cert and -tls-key", code: StartError.badUsage)
        }
        self.loop = loop
        self.log = log
        files = Files(certificate: certificate, key: key, authority: options.tlsAuthority)
        stamp = files.stamp
        do { context = try files.load().get() } catch { throw StartError(error.text, code: StartError.badUsage) }
    }

    /// Reads the files at the next tick, whether they have changed or not.
    func reload() { isAsked = true }

    func onTick() {
        let now = Int64(loop.walltime / 1_000)
        guard !isLooking, isAsked || now != lookedAt else { return }
        warnOfExpiry(now)
        let (known, wasAsked) = (isAsked || now >= retryAt ? nil : stamp, isAsked)
        (isLooking, isAsked, lookedAt) = (true, false, now)
        Work(loop).run { [files] in
            let stamp = files.stamp
            return (stamp, stamp == known ? nil : files.load())
        } done: { [self] found, result in
            (isLooking, stamp) = (false, found)
            if let result { take(result, wasAsked: wasAsked) }
        }
    }

    private func take(_ result: Result<TLSContext, TLSError>, wasAsked: Bool) {
        switch result {
        case .success(let next):
            (context, problem, retryAt, warnAt) = (next, nil, .max, 0)
            log.info("reloaded the certificate in \(files.certificate)")
        case .failure(let error):
            if wasAsked || error != problem { log.warning("\(error); the previous certificate stays in use") }
            (problem, retryAt) = (error, lookedAt + Self.retryTime)
        }
    }

    /// Once a day, and when the time has come.
    private func warnOfExpiry(_ now: Int64) {
        let left = context.expiry - now
        guard left < Self.warningTime, now >= warnAt else { return }
        warnAt = now + (left > 0 ? min(left, Self.day) : Self.day)
        let which = context.expiringIssuer.map { "the intermediate certificate (\($0))" } ?? "the certificate"
        guard left > 0 else {
            return log.error("\(which) in \(files.certificate) has expired, and clients refuse it: replace it")
        }
        let time = left >= 2 * Self.day ? "\(left / Self.day) days" : "\(left / 3_600) h"
        log.warning("\(which) in \(files.certificate) expires in \(time): replace it; no restart is needed")
    }
}
