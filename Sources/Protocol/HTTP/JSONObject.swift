import TorcAdmin

/// A JSON object that is written field by field.
package struct JSONObject {
    private var text: [UInt8] = [UInt8(ascii: "{")]

    package init() {}

    /// With its end, and that of a line.
    package var line: [UInt8] { closed + [UInt8(ascii: "\n")] }
    package var closed: [UInt8] { text + [UInt8(ascii: "}")] }

    package mutating func add(_ name: StaticString, _ value: String?) {
        begin(name)
        if let value { JSONText.append(value, to: &text) } else { text += "null".utf8 }
    }

    package mutating func add(_ name: StaticString, _ value: Int?) {
        begin(name)
        text += (value.map { "\($0)" } ?? "null").utf8
    }

    package mutating func add(_ name: StaticString, _ values: [Int]) {
        addItems(name, values) { $1 += "\($0)".utf8 }
    }

    package mutating func add(_ name: StaticString, _ value: Bool) {
        begin(name)
        text += (value ? "true" : "false").utf8
    }

    /// Adds a setting under the name and with the type that the table gives it. An unset one is null.
    package mutating func add(_ parameter: Parameter) {
        let spec: Parameter.Spec = parameter.key.name.spec
        let value: JSONValue =
            switch spec.type {
            case _ where parameter.value == nil: .null
            case .boolean: .boolean(parameter.value == 1)
            case .bytes, .integer: .number(parameter.valueText)
            case .choice, .eventClasses: .string(parameter.valueText)
            }
        add(field: spec.jsonField, value)
    }

    /// For a name that is known only at run time. It is not escaped.
    package mutating func add(field name: String, _ value: JSONValue) {
        text += "\(text.count > 1 ? "," : "")\"\(name)\":".utf8
        text += value.bytes
    }

    mutating func add(_ name: StaticString, _ result: JSONResult) {
        begin(name)
        result.append(to: &text)
    }

    /// A key, as it stands in a path.
    package mutating func add(_ name: StaticString, _ key: [UInt8]) {
        begin(name)
        Self.append(key: key, to: &text)
    }

    mutating func add(_ name: StaticString, keys: [[UInt8]]) { addItems(name, keys, Self.append) }

    private static func append(key: [UInt8], to text: inout [UInt8]) {
        text.append(JSONText.quote)
        PercentText.append(key, to: &text)
        text.append(JSONText.quote)
    }

    package mutating func add(_ name: StaticString, _ values: [String]) {
        addItems(name, values) { JSONText.append($0, to: &$1) }
    }

    /// - Parameter item: nil: null stands there.
    package mutating func addObject<Item>(_ name: StaticString, _ item: Item?, _ write: (Item, inout JSONObject) -> Void) {
        begin(name)
        guard let item else { return text += "null".utf8 }
        var object = JSONObject()
        write(item, &object)
        text += object.closed
    }

    package mutating func addObjects<Item>(_ name: StaticString, _ items: [Item], _ write: (Item, inout JSONObject) -> Void) {
        addItems(name, items) { item, text in
            var object = JSONObject()
            write(item, &object)
            text += object.closed
        }
    }

    private mutating func addItems<Item>(_ name: StaticString, _ items: [Item], _ write: (Item, inout [UInt8]) -> Void) {
        begin(name)
        text.append(UInt8(ascii: "["))
        for (index, item) in items.enumerated() {
            if index > 0 { text.append(UInt8(ascii: ",")) }
            write(item, &text)
        }
        text.append(UInt8(ascii: "]"))
    }

    private mutating func begin(_ name: StaticString) {
        if text.count > 1 { text.append(UInt8(ascii: ",")) }
        text.append(JSONText.quote)
        JSONText.append(literal: name, to: &text)
        JSONText.append(literal: "\":", to: &text)
    }
}
