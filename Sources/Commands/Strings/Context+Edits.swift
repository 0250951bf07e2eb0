import TorcBase
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

/// The rules for computing a string from a string. Redis's commands and the operations of JSON, HTTP and `TorcClient` share them.
extension Context {
    /// INCRBY.
    func add(_ amount: Int, to entry: DraftEntry) throws(RedisFault) -> Int {
        guard let old = entry.isThere ? entry.bytes.integer : 0 else { throw .notAnInteger }
        guard case (let sum, false) = Int(old).addingReportingOverflow(amount) else { throw RedisFault(.overflow) }
        setString(entry, to: decimal(sum))
        draft.note(.incrby, of: entry)
        return sum
    }

    /// INCRBYFLOAT.
    func add(decimal amount: Bytes, to entry: DraftEntry) throws(RedisFault) -> Bytes {
        let old: Bytes = entry.isThere ? entry.bytes : decimal(0)
        guard isDecimal(old), isDecimal(amount) else { throw .notAFloat }
        let sum: Bytes = try sum(ofDecimals: old, amount)
        setString(entry, to: sum)
        draft.note(.incrbyfloat, of: entry)
        return sum
    }

    /// APPEND and SETRANGE.
    /// - Returns: the string's new length.
    func write(_ piece: Bytes, into entry: DraftEntry, at offset: Int, event: KeyEvent.Kind) throws(RedisFault) -> Int {
        guard offset <= Limits.valueBytesMax else { throw .tooLong }
        try overwrite(entry, at: offset, with: piece)
        draft.note(event, of: entry)
        return entry.stringCount
    }

    /// Applies the rule that an operation names.
    package func edit(_ entry: DraftEntry, by action: Write.Action) throws(OperationFault) -> WriteResult {
        do throws(RedisFault) {
            switch action {
            case .add(let amount): return .number(Int64(try add(Int(amount), to: entry)))
            case .addDecimal(let amount): return .value(Array(try add(decimal: copy(amount), to: entry)))
            case .append(let piece):
                return .number(Int64(try write(copy(piece), into: entry, at: entry.stringCount, event: .append)))
            case .overwrite(let offset, let piece):
                return .number(Int64(try write(copy(piece), into: entry, at: Int(clamping: offset), event: .setrange)))
            case .set, .delete, .keep, .read: return .none
            }
        } catch {
            throw OperationFault.allCases.first { RedisFault($0) == error } ?? .interrupted
        }
    }

    private func copy(_ bytes: [UInt8]) -> Bytes { bytes.withUnsafeBytes { joined($0) } }
}
