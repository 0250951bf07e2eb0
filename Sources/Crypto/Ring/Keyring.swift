/// The secrets that a node accepts: the one it uses, and during a change one more.
///
///     [old] ── add ──▶ [old, new] ── use ──▶ [new, old] ── keep ──▶ [new]
///
/// As long as no node takes a step before all have taken the one before, each accepts what any other uses.
package struct Keyring: Equatable, Sendable {
    package struct Refusal: Error {
        package let reason: String

        package init(_ reason: String) { self.reason = reason }
    }

    package static let plain = Keyring(.plain)

    package let current: RingSecret
    /// Never the same as `current`.
    package let other: RingSecret?

    package init(_ current: RingSecret, _ other: RingSecret? = nil) {
        self.current = current
        self.other = other == current ? nil : other
    }

    /// One secret a line, the one in use first. `# ` begins a comment line.
    package init(reading file: PrivateFile) throws(PrivateFile.Failure) {
        let lines = try file.lines().filter { $0 != [UInt8(ascii: "#")] && !$0.starts(with: "# ".utf8) }
        let advice = "make one with torc secret new FILE"
        guard (1...2).contains(lines.count) else {
            throw file.failure("expected one or two lines with a secret each, found \(lines.count); \(advice)")
        }
        let secrets = try file.secrets(in: lines)
        guard secrets.count == lines.count, !secrets.allSatisfy(\.isPlain) else {
            throw file.failure("a secret is 32 to 256 random ASCII characters without spaces; \(advice)")
        }
        self.init(secrets[0], secrets.last)
    }

    package var secrets: [RingSecret] { other.map { [current, $0] } ?? [current] }

    package func accepts(_ secret: RingSecret) -> Bool { secret == current || secret == other }

    /// Each order may be repeated. None leads from using a secret to using none.
    package func following(_ order: SecretOrder) throws(Refusal) -> Keyring {
        switch order {
        case .show: return self
        case .add(let secret):
            guard !secret.isPlain else { throw Refusal("a ring cannot be told to accept nodes without a secret") }
            if accepts(secret) { return self }
            guard other == nil else { throw Refusal("it already accepts two secrets") }
            return Keyring(current, secret)
        case .use(let fingerprint):
            if current.fingerprint == fingerprint { return self }
            guard let other, !other.isPlain, other.fingerprint == fingerprint else { throw Refusal("it lacks that secret") }
            return Keyring(other, current)
        case .keep(let fingerprint):
            guard current.fingerprint == fingerprint else { throw Refusal("it does not use that secret") }
            return Keyring(current)
        }
    }

    /// The orders that lead from no secret to the current one alone.
    package var ordersFromPlain: [SecretOrder] { [.add(current)] + Keyring(current).ordersToCatchUp }

    /// The orders that lead to this keyring from any earlier step of the same change.
    package var ordersToCatchUp: [SecretOrder] {
        let use: [SecretOrder] = current.isPlain ? [] : [.use(fingerprint: current.fingerprint)]
        guard other == nil else { return secrets.filter { !$0.isPlain }.map(SecretOrder.add) + use }
        return current.isPlain ? [] : use + [.keep(fingerprint: current.fingerprint)]
    }
}

extension PrivateFile {
    /// The valid secrets among these texts from this file.
    func secrets(in texts: [[UInt8]]) throws(Failure) -> [RingSecret] {
        do { return try texts.map(RingSecret.init).compactMap { $0 } } catch { throw failure("\(error)") }
    }
}
