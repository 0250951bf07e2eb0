import TorcAdmin
import TorcFlags
import TorcModel
import TorcProtocol
import TorcRedis
import TorcServer

extension ValueKind where Value == String {
    /// A node's name. Its data folder is called so too, so what leads to another folder is none.
    static var nodeName: ValueKind {
        ValueKind(
            parse: { text throws(InvalidValue) in
                guard NodeID(text) != nil else {
                    throw InvalidValue("not a name of 1 to \(NodeID.lengthMax) letters, digits, '.', '_' and '-'")
                }
                guard text != ".", text != ".." else { throw InvalidValue("no name, but another folder's") }
                return text
            },
            format: { $0.isEmpty ? nil : $0 })
    }

    /// A site as browsers name it, without a path.
    static var origin: ValueKind {
        ValueKind(
            parse: { text throws(InvalidValue) in
                guard BrowserRules.isOrigin(text) else { throw InvalidValue("not an origin, such as https://board.example") }
                return text
            },
            format: { $0.isEmpty ? nil : $0 })
    }

    /// The name of a zone, as ring records can carry it.
    static var zone: ValueKind {
        ValueKind(
            parse: { text throws(InvalidValue) in
                guard (1...RingRecord.zoneLengthMax).contains(text.utf8.count),
                    !text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
                else { throw InvalidValue("not a name of 1 to \(RingRecord.zoneLengthMax) bytes in one line") }
                return text
            },
            format: { $0.isEmpty ? nil : $0 })
    }
}

extension ValueKind where Value == SentinelName {
    static var sentinelName: ValueKind {
        ValueKind(
            parse: { text throws(InvalidValue) in
                guard let name = SentinelName(text) else {
                    throw InvalidValue("not a name without spaces, or a name and a database from 0 to 255, such as mymaster=1")
                }
                return name
            },
            format: { $0.description })
    }
}

extension ValueKind where Value == ReadOnlyPort {
    static var readOnlyPort: ValueKind {
        ValueKind(
            form: .quantity,
            parse: { text throws(InvalidValue) in
                guard let port = ReadOnlyPort(text) else { throw InvalidValue("not a port from 1 to 65535, auto or off") }
                return port
            },
            format: { $0.description })
    }
}

extension ValueKind where Value == Parameter {
    /// The value of one parameter.
    static func parameter(_ key: Parameter.Key, _ form: ValueForm) -> ValueKind {
        ValueKind(
            form: form,
            parse: { text throws(InvalidValue) in
                if form == .truth { return Parameter(key, try ValueKind<Bool>.truth.parse(text) ? 1 : 0) }
                do throws(BadCommand) { return try Parameter(key, text: text) } catch { throw InvalidValue(error.reason) }
            },
            format: { form == .truth ? String($0.value == 1) : $0.valueText })
    }

    /// `name=value` for any parameter.
    static var assignment: ValueKind {
        ValueKind(
            parse: { text throws(InvalidValue) in
                do throws(BadCommand) {
                    if let parameter = try Parameter(assignment: text) { return parameter }
                } catch { throw InvalidValue(error.reason) }
                throw InvalidValue("not a setting and its value, such as script-time-limit=5000 or db1.maxmemory=100mb")
            },
            format: { $0.assignment })
    }
}
