import TorcAdmin
import TorcDefects
import TorcEngine
import TorcModel
import TorcReplication

/// A value that can stand in a plan file. Reading its `planText` gives the same value.
protocol PlanValue {
    var planText: String { get }
    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Self
}

extension PlanValue {
    /// The description of a simple value. For an enum with a payload, the name of its case and then the payload.
    var planText: String {
        let mirror: Mirror = Mirror(reflecting: self)
        guard mirror.displayStyle == .enum, let (name, payload) = mirror.children.first, let name else { return "\(self)" }
        let parts: Mirror = Mirror(reflecting: payload)
        let values: [Any] = parts.displayStyle == .tuple ? parts.children.map(\.value) : [payload]
        return ([name] + values.map { ($0 as? any PlanValue)?.planText ?? "-" }).joined(separator: " ")
    }
}

extension PlanValue where Self: LosslessStringConvertible {
    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Self { try line.parse { Self($0) } }
}

extension PlanValue where Self: CaseIterable {
    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Self {
        try line.parse { text in allCases.first { $0.planText == text } }
    }
}

extension Bool: PlanValue {}
extension Int: PlanValue {}
extension Int64: PlanValue {}
extension UInt32: PlanValue {}
extension UInt64: PlanValue {}
extension Consistency: PlanValue {}
extension DatabaseLayout: PlanValue {}
extension EvictionPolicy: PlanValue {}
extension KeyKind: PlanValue {}

extension Defect: PlanValue {
    var planText: String { rawValue }
}

extension Duration: PlanValue {
    var planText: String { "\(wholeMicroseconds)us" }

    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Duration {
        .microseconds(try line.parse { $0.hasSuffix("us") ? UInt64($0.dropLast(2)) : nil })
    }
}

extension Database: PlanValue {
    var planText: String { "\(number)" }

    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Database {
        Database(number: try line.parse { UInt8($0) })
    }
}

extension Gate.Slice: PlanValue {
    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Gate.Slice {
        switch try line.name() {
        case "time": return try .time(line.read())
        case "passes": return try .passes(line.read())
        default: throw PlanLine.Malformed()
        }
    }
}

extension Optional: PlanValue where Wrapped: PlanValue {
    var planText: String { self?.planText ?? "-" }

    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> Wrapped? {
        line.skip("-") ? nil : try Wrapped.read(from: &line)
    }
}

extension ClosedRange: PlanValue where Bound: PlanValue {
    var planText: String { "\(lowerBound.planText) \(upperBound.planText)" }

    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> ClosedRange {
        let (low, high): (Bound, Bound) = try (line.read(), line.read())
        guard low <= high else { throw PlanLine.Malformed() }
        return low...high
    }
}

extension Array: PlanValue where Element: PlanValue {
    var planText: String { "[ " + map { $0.planText + " " }.joined() + "]" }

    static func read(from line: inout PlanLine) throws(PlanLine.Malformed) -> [Element] {
        guard line.skip("[") else { throw PlanLine.Malformed() }
        var elements: [Element] = []
        while !line.skip("]") { elements.append(try line.read()) }
        return elements
    }
}
