import TorcBase

/// The scripts of a procedure on the wire. A transaction or pipeline calls a few scripts many times, so a text is written once, and then its index.
extension Procedure {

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
        forEachScript { script, earlier in
            writer.write(earlier != nil)
            if let earlier { writer.write(UInt32(earlier)) } else { writer.write(script) }
        }
    }

    mutating func readScripts(from reader: inout ByteReader) throws(DecodeError) {
        for _ in 0..<(try reader.readCount(elementBytesMin: 1)) {
            let earlier: Int? = try reader.readBool() ? Int(try reader.readUInt32()) : nil
            guard earlier ?? -1 < scripts.count else { throw .invalid("script reference") }
            if let earlier { scripts.append(scripts[earlier]) } else { scripts.append(try reader.readOptional()) }
        }
    }
}
