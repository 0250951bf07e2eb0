import TorcBackups
import TorcConsole

/// The users and settings of a standby's source.
struct FollowedConfiguration: Sendable {
    let settings: [SavedSetting]
    /// A failure if the source refuses to show them.
    let users: Result<[SavedUser], CLIError>

    init(from source: ConfigurationClient) throws(CLIError) {
        settings = try source.settings()
        users = Result { () throws(CLIError) in try source.users() }
        if case .failure(let error) = users, error.isPassing { throw error }
    }
}
