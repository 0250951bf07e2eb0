import TorcBase
import TorcConsole
import TorcRingAccess

/// The users and settings in a backup (docs/reference/backup-format.md). *Do not change the encoding.*
///
/// Every ring has a default user and a number of replicas, so an empty list means that this part was left out.
package struct RingConfiguration: Equatable {
    package var users: [SavedUser] = []
    package var settings: [SavedSetting] = []

    package init(users: [SavedUser] = [], settings: [SavedSetting] = []) { (self.users, self.settings) = (users, settings) }

    package var isEmpty: Bool { users.isEmpty && settings.isEmpty }

    /// Leaves out, with a warning, what the ring refuses to show.
    package static func fetch(_ question: BackupQuestion, from place: RingPlace) throws(CLIError) -> RingConfiguration {
        let ring: ConfigurationClient = ConfigurationClient(place)
        var configuration: RingConfiguration = RingConfiguration()
        if !question.skipsSettings { configuration.settings = try ring.settings() }
        do throws(CLIError) {
            if !question.skipsUsers { configuration.users = try ring.users() }
        } catch {
            guard error.isDenied else { throw error }
            warn("the backup leaves out the users: \(error.message); -no-users hides this line")
        }
        return configuration
    }

    package static func warn(_ text: String) { Printer(names: true).error(text) }
}

extension RingConfiguration: WireFormat {
    package func write(to writer: inout ByteWriter) {
        writer.write(users)
        writer.write(settings)
    }

    package init(from reader: inout ByteReader) throws(DecodeError) {
        users = try reader.readArray(elementBytesMin: 4)
        settings = try reader.readArray(elementBytesMin: 8)
    }
}
