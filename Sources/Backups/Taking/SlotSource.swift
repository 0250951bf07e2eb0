import TorcBase
import TorcConsole
import TorcModel
import TorcProtocol
import TorcRequests
import TorcRingAccess

/// Asks a ring for what is in its slots (`GET /cluster/slots/…`).
package final class SlotSource {
    private let ring: RingLine
    /// What is under way, and on which connection.
    private var asked: (request: HTTPSlotsRequest, line: Int)?

    package init(_ ring: RingLine) { self.ring = ring }

    /// - Returns: the number of a new `Cut`.
    func openCut() throws(CLIError) -> UInt64 {
        asked = nil
        let body: [UInt8]? = try ring.retrying { line throws(CLIError) in
            try line.ask("POST", HTTPSlotsRequest.cutsPath, [])
            return try line.readAnswer(reportsDenial: true)
        }
        guard let body, let number = UInt64(String(decoding: body.dropLast(), as: UTF8.self)) else {
            throw .unreachable("a server sent no number for the backup's cut")
        }
        return number
    }

    /// The number of a cut that lies after every acknowledged write.
    package func presentCut() throws(CLIError) -> UInt64 {
        let cut: UInt64 = try openCut()
        close(cut: cut)
        return cut
    }

    func lineages() throws(CLIError) -> SlotLineages {
        asked = nil
        return try ring.retrying { line throws(CLIError) in
            try line.ask("GET", HTTPNodeRequest.lineagesPath)
            guard let lineages: SlotLineages = try line.readAnswer().flatMap(BackupReader.decode) else {
                throw .unreachable("a server sent what is not the ring's history")
            }
            return lineages
        }
    }

    /// It is tried once, since the nodes also close a cut by themselves.
    package func close(cut: UInt64) {
        guard asked == nil, let line = try? ring.current() else { return }
        try? line.ask("POST", "\(HTTPSlotsRequest.cutsPath)?close=\(cut)", [])
        _ = try? line.readAnswer()
    }

    /// Has the answer come while something else is done. Where this fails, `answer` asks again.
    package func ask(_ request: HTTPSlotsRequest) { try? send(request) }

    private func send(_ request: HTTPSlotsRequest) throws(CLIError) {
        let line = try ring.current()
        asked = nil
        try line.ask("GET", request.target)
        asked = (request, ring.number)
    }

    /// - Returns: nil if the cut is lost.
    package func answer(to request: HTTPSlotsRequest) throws(CLIError) -> [SlotPiece]? {
        try ring.retrying { line throws(CLIError) in
            defer { asked = nil }
            if asked?.line != ring.number || asked?.request != request { try send(request) }
            return try readPieces(line, request)
        }
    }

    private func readPieces(_ line: ServerLine, _ request: HTTPSlotsRequest) throws(CLIError) -> [SlotPiece]? {
        guard let body = try line.readAnswer() else { return nil }
        var reader = ByteReader(body)
        var pieces: [SlotPiece] = []
        while !reader.isAtEnd {
            guard let piece = try? reader.read() as SlotPiece else { throw .unreachable("a server sent what is no slot") }
            pieces.append(piece)
        }
        let slots = pieces.map(\.slot.index)
        guard !slots.isEmpty, Array(request.slots.prefix(slots.count)) == slots else {
            throw .unreachable("a server sent other slots than those it was asked for")
        }
        return pieces
    }
}
