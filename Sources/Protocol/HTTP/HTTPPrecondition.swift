import TorcModel
import TorcRequests

/// What `If-Match` and `If-None-Match` demand of a key before a write (RFC 9110, section 13.1).
///
/// A write carries a single `Expectation`, which cannot express a list of tags. Such a write is sent with a first guess. If it
/// conflicts with a state that the precondition allows, it is sent again, expecting exactly that state.
///
/// Invariant: every expectation that is sent implies the precondition.
package struct HTTPPrecondition: Equatable, Sendable {
    private let ifMatch: ETag.List?
    private let ifNoneMatch: ETag.List?

    package init(_ message: HTTPMessage) {
        ifMatch = message[.ifMatch].map(ETag.List.init)
        ifNoneMatch = message[.ifNoneMatch].map(ETag.List.init)
    }

    /// - Parameter version: of the stored value, or nil if the key is missing.
    func allows(_ version: Version?) -> Bool {
        guard let version else { return ifMatch == nil }
        return ifMatch?.matches(version) != false && ifNoneMatch?.matches(version) != true
    }

    /// The expectation of the first attempt. No value has version zero, so expecting it only reveals the stored version.
    var firstExpectation: Expectation {
        switch (ifMatch, ifNoneMatch) {
        case (nil, nil): .any
        case (nil, _?): .absent
        case (.any, nil): .present
        case (.any, _?): .version(.zero)
        case (.versions(let versions), _): .version(versions.first(where: allows) ?? .zero)
        }
    }

    /// True if the first expectation is the whole precondition, so that a conflict is final.
    package var needsOneAttempt: Bool {
        switch (ifMatch, ifNoneMatch) {
        case (nil, nil), (.any, nil), (_, .any): true
        case (.versions(let versions), _): versions.count <= 1
        case (_, .versions): false
        }
    }
}
