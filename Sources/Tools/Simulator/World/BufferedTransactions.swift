import TorcRedis
import TorcRequests

extension Procedure {
    /// Whether it is a transaction that a server would send straight from its read buffer.
    var mayRunFromBuffer: Bool {
        manner == .whole && expectations.isEmpty && !spansSlots
            && scripts.allSatisfy { $0 === scripts[0] }
            && commands.allSatisfy { CommandTable.find($0).map { $0.isForLists && !$0.hasHiddenKeys && !$0.mayWait } == true }
    }
}

extension Outcome {
    /// Such a transaction may have its replies in one piece. The workloads expect one for each command.
    var withSeparateReplies: Outcome {
        guard var joined = procedureReply else { return self }
        var (separate, summary): (ProcedureReply, ReadSummary?) = (ProcedureReply(), joined.summary)
        while var rest = joined.next(publish: { _ in }) {
            while !rest.isEmpty {
                let end: Int = Self.endOfReply(at: rest.startIndex, in: rest)
                rest[..<end].withUnsafeBytes { separate.append(reply: $0) }
                rest = rest[end...]
            }
        }
        if let summary { separate.append(summary) }
        guard case .written(let version, let timestamp, _) = self else { return .answer(.reply(separate.bytes)) }
        return .written(version: version, timestamp: timestamp, result: .reply(separate.bytes))
    }

    /// For RESP2.
    private static func endOfReply(at start: Int, in bytes: ArraySlice<UInt8>) -> Int {
        let lineEnd: Int = bytes[start...].firstIndex(of: UInt8(ascii: "\r")) ?? bytes.endIndex - 2
        let count: Int = Int(String(decoding: bytes[(start + 1)..<lineEnd], as: UTF8.self)) ?? -1
        return switch bytes[start] {
        case UInt8(ascii: "$") where count >= 0: lineEnd + count + 4
        case UInt8(ascii: "*") where count > 0: (0..<count).reduce(lineEnd + 2) { end, _ in endOfReply(at: end, in: bytes) }
        default: lineEnd + 2
        }
    }
}
