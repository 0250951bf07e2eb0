import XCTest

/// What the manual says that programs can be asked: the examples of docs/using/json.md, on a ring of real nodes, and the flags.
final class DocumentedExamplesTests: IntegrationTestCase {
    /// Each is one connection: what is sent (`> `) and what is answered (`< `), in order.
    private func examples() throws -> [[Substring]] {
        let page = Programs.package.appendingPathComponent("docs/using/json.md")
        let text = try String(contentsOf: page, encoding: .utf8)
        return text.components(separatedBy: "```torc\n").dropFirst().map { block in
            block.components(separatedBy: "\n```")[0].split(separator: "\n")
        }
    }

    func test_protocolExamples_areAnsweredAsThePageSays() throws {
        let ring = try TestRing(3, in: self)
        // The page shows the ring's first settings. One node writes them up to a second after it is ready, and tells the others.
        for index in 0..<3 {
            try poll(until: "\(ring[index].id) knows the ring's settings") {
                let answer = try ring.client(index).ask(#"{"type":"ADMIN","value":"REPLICAS"}"#)
                return String(decoding: answer.value ?? [], as: UTF8.self).contains(#""change":1,"#)
            }
        }
        let examples = try examples()
        XCTAssertGreaterThan(examples.count, 3)
        for (number, example) in examples.enumerated() {
            let client = try ring.client(number % 3)
            for line in example {
                if line.hasPrefix("> ") {
                    try client.send(line.dropFirst(2) + "\n")
                } else {
                    try assertAnswer(client.receiveLine(), isAs: String(line.dropFirst(2)))
                }
            }
        }
    }

    /// That lines of `text` begin with, behind `prefix`.
    private func flags(in text: String, behind prefix: String) -> [String] {
        text.split(separator: "\n").filter { $0.hasPrefix(prefix + "-") }
            .map { String($0.dropFirst(prefix.count).prefix { $0 == "-" || $0.isLetter }) }.sorted()
    }

    func test_flagsOfTheManual_areThoseOfThePrograms() throws {
        let page = Programs.package.appendingPathComponent("docs/reference/command-line.md")
        let sections = try String(contentsOf: page, encoding: .utf8).components(separatedBy: "\n## ")
        for name in ["torc-node", "torc"] {
            let section = try XCTUnwrap(sections.first { $0.hasPrefix("\(name)\n") })
            let process = try start("\(Programs.folder)/\(name)", ["-help"])
            XCTAssertEqual(try process.waitForExit(), 0)
            // These two are of every program.
            let known = flags(in: process.output, behind: "  ").filter { !["-help", "-version"].contains($0) }
            XCTAssertEqual(flags(in: section, behind: "| `"), known, name)
        }
    }

    private func assertAnswer(_ line: String, isAs expected: String) throws {
        let answer = try XCTUnwrap(JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
        let wanted = try XCTUnwrap(JSONSerialization.jsonObject(with: Data(expected.utf8)) as? [String: Any])
        XCTAssertEqual(Set(answer.keys), Set(wanted.keys), line)
        for (name, value) in wanted {
            if value as? String == "*" {
                XCTAssertTrue(answer[name] is String, line)
            } else {
                XCTAssertEqual(answer[name] as? NSObject, value as? NSObject, line)
            }
        }
    }
}
