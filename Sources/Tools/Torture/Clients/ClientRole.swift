/// What a client speaks and works on.
enum ClientRole {
    /// Strings, over JSON.
    case json
    /// The same strings, by Lua scripts.
    case scripts
    /// Collections, by Redis's commands.
    case collections

    init(client: Int) {
        switch client % 3 {
        case 2: self = .scripts
        case 0: self = .collections
        default: self = .json
        }
    }

    /// Nil for JSON.
    func talk(client: Int) -> (any RedisTalk)? {
        switch self {
        case .json: nil
        case .scripts: ScriptTalk(client: client)
        case .collections: CollectionTalk()
        }
    }
}
