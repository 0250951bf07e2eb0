import TorcBase

/// The protocol of a peer that speaks another one than this node. The two get no link, and each drops the other's packets.
package struct OtherProtocol: Hashable, Sendable {
    /// Nodes of every protocol begin their refusal with it and with their number: do not change it.
    private static let refusalStart: String = "this node speaks version "
    private static let advice: String =
        "upgrade all nodes and gateways to one release, at once with torc restart -all -exec COMMAND, "
        + "or one by one, which pauses writes while the majority changes sides"
    /// With the longest addresses a warning still fits into `StatusNotes`.
    private static let namesMax: Int = 2

    package let version: UInt16

    /// Nil if the hello is of this node's protocol, or too short to tell.
    package init?(ofHello hello: ByteReader) {
        var reader: ByteReader = hello
        guard let word = try? reader.readUInt16(), word != Hello.protocolVersion else { return nil }
        // The highest bit is not part of the number.
        version = word & 0x7FFF
    }

    /// Nil if the peer has refused this node for another reason.
    package init?(ofRefusal reason: String) {
        guard reason.hasPrefix(Self.refusalStart),
            let version = UInt16(reason.dropFirst(Self.refusalStart.count).prefix { $0 != " " })
        else { return nil }
        self.version = version
    }

    /// It is never final: the peer must keep running, since its side may have the majority.
    package var refusal: Welcome {
        let reason: String = "\(Self.refusalStart)\(Hello.protocolVersion) of the peer protocol, and yours version \(version)"
        return .refused(reason: "\(reason): \(Self.advice)", isFinal: false)
    }

    /// For this node's operator.
    package func warning(about peers: [String]) -> String {
        let names: String =
            peers.prefix(Self.namesMax).joined(separator: ", ") + (peers.count > Self.namesMax ? " and others" : "")
        return "\(names) \(peers.count == 1 ? "speaks" : "speak") version \(version) of the peer protocol, "
            + "and this node version \(Hello.protocolVersion): \(Self.advice)"
    }
}
