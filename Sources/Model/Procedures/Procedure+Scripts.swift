import TorcBase

/// The scripts of a procedure on the wire. A transaction or pipeline calls a few scripts many times, so a text is written once.
extension Procedure {
    /// Precedes each script. The numbers are on the wire: do not change them.
    private enum ScriptTag: UInt8 {
        case text = 0
        case previous = 1
        /// The index of an earlier script follows.
        case reference = 2
    }

    /// An upper bound of what its scripts take in a frame.
    package var scriptBytes: Int {
        var bytes: Int = 0
        forEachScript { script, earlier in
            bytes += earlier == nil ? 64 + (script?.text.count ?? 0) : 5
        }
        return bytes
    }

    /// Calls `body` with each script and the index of the earlier occurrence that stands for it, or nil if its text is needed.
    private func forEachScript(_ body: (Script?, _ earlier: Int?) -> Void) {
        var indices: [ObjectIdentifier: Int] = [:]
        for (index, script) in scripts.enumerated() {
            if index > 0, script === scripts[index - 1] {
                body(script, index - 1)
            } else if index > 0, let script {
                // The table stays empty, and allocates nothing, as long as there is only one script.
                if indices.isEmpty, let first = scripts[0] { indices[ObjectIdentifier(first)] = 0 }
                body(script, indices.updateValue(index, forKey: ObjectIdentifier(script)))
            } else {
                body(script, nil)
            }
        }
    }

    func writeScripts(to writer: inout ByteWriter) {
        writer.write(UInt32(scripts.count))
        var index: Int = 0
        forEachScript { script, earlier in
            switch earlier {
            case nil:
                writer.write(ScriptTag.text.rawValue)
                writer.write(script)
            case index - 1: writer.write(ScriptTag.previous.rawValue)
            case let earlier?:
                writer.write(ScriptTag.reference.rawValue)
                writer.write(UInt32(earlier))
            }
            index += 1
        }
    }

    mutating func readScripts(from reader: inout ByteReader) throws(DecodeError) {
        for _ in 0..<(try reader.readCount(elementBytesMin: 1)) {
            switch ScriptTag(rawValue: try reader.readUInt8()) {
            case .text: scripts.append(try reader.readOptional())
            case .previous: scripts.append(scripts.last ?? nil)
            case .reference:
                let index: Int = Int(try reader.readUInt32())
                guard index < scripts.count else { throw .invalid("script reference") }
                scripts.append(scripts[index])
            case nil: throw .invalid("script")
            }
        }
    }
}
