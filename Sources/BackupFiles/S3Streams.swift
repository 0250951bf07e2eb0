import TorcConsole
import TorcS3

/// A backup that is read from S3.
final class S3Source: ByteSource {
    let name: String
    private let download: S3Download

    init(_ name: String, by client: S3Client) throws(S3Error) {
        (self.name, download) = (name, try S3Download(of: S3Location(name), by: client))
    }

    var size: UInt64? { UInt64(download.size) }

    func read(_ count: Int) throws(CLIError) -> [UInt8] {
        do { return try download.read(count) } catch { throw CLIError(error, doing: "cannot read \(name)") }
    }
}

/// A backup that is written to S3.
final class S3Sink: ByteSink {
    let name: String
    private let upload: S3Upload

    init(_ name: String, by client: S3Client, expectedBytes: UInt64) throws(S3Error) {
        (self.name, upload) = (name, S3Upload(to: try S3Location(name), by: client, expectedBytes: expectedBytes))
    }

    func write(_ bytes: [UInt8]) throws(CLIError) {
        do { try upload.write(bytes) } catch { throw CLIError(error, doing: "cannot write \(name)") }
    }

    func finish() throws(CLIError) {
        do { try upload.finish() } catch { throw CLIError(error, doing: "cannot write \(name)") }
    }

    func discard() { upload.abort() }
}

extension CLIError {
    init(_ error: S3Error, doing action: String? = nil) {
        self.init(
            message: (action.map { $0 + ": " } ?? "") + error.message, code: error.isTransient ? .unavailable : .usage,
            isDenied: error.isDenied)
    }
}
