import Glibc
import Synchronization
import XCTest

/// A server on a free port of the loopback that answers each line as its script says.
final class FakeServer: Sendable {
    enum Reaction: Sendable {
        case answer(String)
        /// Say nothing, and keep the connection.
        case ignore
        /// End the connection.
        case hangUp
    }

    typealias Script = @Sendable (_ line: String) -> Reaction

    private struct State {
        var lines: [String] = []
        var orderRequests = 0
        var connections: [Int32] = []
        var isStopped = false
    }

    let port: UInt16
    private let listener: Int32
    private let script: Script
    private let slots: Script
    private let state = Mutex(State())

    /// - Parameter slots: answers the question SLOTS; by default with an error.
    init(slots: @escaping Script = { _ in Canned.error("no slots") }, _ script: @escaping Script) throws {
        self.script = script
        self.slots = slots
        listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let listener = listener
        let code = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(listener, $0, length) + listen(listener, 16) + getsockname(listener, $0, &length)
            }
        }
        guard code == 0 else { throw XCTSkip("no port: \(errno)") }
        port = UInt16(bigEndian: address.sin_port)
        Thread.detachNewThread { [self] in
            while true {
                let connection = accept(listener, nil, nil)
                // Closed here: another server's could have the number before this thread asks for it again.
                guard connection >= 0 else { return _ = close(listener) }
                state.withLock { state in
                    state.connections.append(connection)
                    if state.isStopped { Glibc.shutdown(connection, Int32(SHUT_RDWR)) }
                }
                Thread.detachNewThread { [self] in serve(connection) }
            }
        }
    }

    var address: String { "127.0.0.1:\(port)" }
    /// Every request that came, over all connections, except those of the client itself.
    var lines: [String] { state.withLock { $0.lines } }
    /// How many requests asked for per-key order. `lines` has them without that field.
    var orderRequests: Int { state.withLock { $0.orderRequests } }

    /// As if its process had ended: no port, no connections.
    func stop() {
        state.withLock { state in
            // Once: the number may be another file's by then.
            guard !state.isStopped else { return }
            state.isStopped = true
            Glibc.shutdown(listener, Int32(SHUT_RDWR))
            for connection in state.connections { Glibc.shutdown(connection, Int32(SHUT_RDWR)) }
        }
    }

    private func serve(_ connection: Int32) {
        defer {
            state.withLock { state in
                state.connections.removeAll { $0 == connection }
                close(connection)
            }
        }
        var buffer: [UInt8] = []
        /// How many answers it owes, and behind how many of them come those to what the client asked for itself.
        var owed = 0
        var own: [(behind: Int, text: String)] = []
        var piece = [UInt8](repeating: 0, count: 65_536)
        while true {
            let count = recv(connection, &piece, piece.count, 0)
            guard count > 0 else { return }
            buffer += piece[..<count]
            while let end = buffer.firstIndex(of: 0x0A) {
                let sent = String(decoding: buffer[..<end], as: UTF8.self)
                let line = sent.replacing(#","pipeline_order":"per-key""#, with: "")
                if line != sent { state.withLock { $0.orderRequests += 1 } }
                buffer.removeFirst(end + 1)
                if !line.contains("STATUS"), !FakeServer.asksForSlots(line) { state.withLock { $0.lines.append(line) } }
                let isOwn = FakeServer.asksForSlots(line)
                switch isOwn ? slots(line) : script(line) {
                case .answer(let text) where isOwn && owed > 0: own.append((owed, text))
                case .answer(var text):
                    if !own.isEmpty {
                        // One a line, in the order of what was asked.
                        var answers = text.split(separator: "\n").map(String.init)
                        for (index, item) in own.enumerated() {
                            answers.insert(item.text, at: min(item.behind + index, answers.count))
                        }
                        text = answers.joined(separator: "\n")
                    }
                    (owed, own) = (0, [])
                    guard send(connection, text, text.utf8.count, Int32(MSG_NOSIGNAL)) > 0 else { return }
                case .ignore: owed += 1
                case .hangUp: return
                }
            }
        }
    }

    private static func asksForSlots(_ line: String) -> Bool { line.hasPrefix(#"{"type":"SLOTS""#) }
}

/// Answers in the public protocol.
enum Canned {
    /// - Parameter fields: more of them, with a comma before each.
    static func value(_ value: String, node: String = "a", and fields: String = "") -> FakeServer.Reaction {
        .answer(
            #"{"type":"RESPONSE","key":"k","value":"\#(value)","version":"1.1","status":"SUCCESS"\#(fields),"node":"\#(node)"}"#)
    }
    static func done(node: String = "a") -> FakeServer.Reaction {
        .answer(#"{"type":"RESPONSE","key":"k","version":"1.2","status":"SUCCESS","node":"\#(node)"}"#)
    }
    /// - Parameter present: fields, each with a comma behind it.
    static func conflict(_ present: String) -> FakeServer.Reaction {
        .answer(#"{"type":"RESPONSE","key":"k",\#(present)"status":"ERROR","error":"conflict","node":"a"}"#)
    }
    static func error(_ text: String) -> FakeServer.Reaction {
        .answer(#"{"type":"RESPONSE","key":"k","status":"ERROR","error":"\#(text)","node":"a"}"#)
    }
    static func nodes(_ servers: [FakeServer]) -> FakeServer.Reaction {
        let nodes = servers.map { #"{\"id\":\"n\",\"addr\":\"\#($0.address)\",\"liveness\":\"alive\"}"# }
        return .answer(
            #"{"type":"RESPONSE","status":"SUCCESS","value":"{\"ring\":{},\"nodes\":[\#(nodes.joined(separator: ","))],\"waiting\":[]}"}"#
        )
    }
}
