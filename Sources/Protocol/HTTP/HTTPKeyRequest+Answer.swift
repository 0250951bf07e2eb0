import TorcModel
import TorcRequests

extension HTTPKeyRequest {
    /// The same, where nothing but the value was asked for.
    package static func response(toPlainGet outcome: Outcome) -> HTTPResponse {
        let form = AnswerForm.value(ifMatch: nil, ifNoneMatch: nil)
        return HTTPKeyRequest(key: [], operation: .get, consistency: .quorum, redirects: false, form: form).response(to: outcome)
    }

    /// What an outcome is in HTTP.
    package func response(to outcome: Outcome) -> HTTPResponse {
        guard var seen else { return plainResponse(to: outcome) }
        var response = plainResponse(to: seen.take(outcome, in: slot))
        response.seen = seen.text
        return response
    }

    private func plainResponse(to outcome: Outcome) -> HTTPResponse {
        switch outcome {
        case .found(let entry): return response(with: entry)
        case .written(let version, _, let result): return response(of: version, result)
        // Of a PUT (`put`).
        case .batch(let version, _, let answers):
            return HTTPResponse(answers.first == .conflict(.nothing) ? .created : .noContent, version: version)
        case .aborted(_, .refused): return plainResponse(to: .refused(.valueTooLong))
        case .notFound: return HTTPResponse(.noSuchKey)
        case .conflict(let present): return response(toConflict: present)
        case .refused(.valueTooLong):
            return HTTPResponse(HTTPFault(.contentTooLarge, OperationFault.valueTooLong.message + "; nothing changed"))
        case .refused, .busy, .full, .unavailable, .unknown, .answer, .aborted:
            return HTTPResponse(HTTPFault(outcome))
        }
    }

    private func response(with entry: Entry) -> HTTPResponse {
        guard case .value(let wanted, let known) = form else { return HTTPResponse(HTTPFault(.found(entry))) }
        guard !entry.isCollection else {
            return HTTPResponse(
                HTTPFault(.conflict, entry.notAString + ": GET \(HTTPCollectionPage.path)KEY reads it"), entry.version)
        }
        if wanted?.matches(entry.version) == false {
            return HTTPResponse(HTTPFault(.preconditionFailed, "the value is not the one that If-Match names"), entry.version)
        }
        if known?.matches(entry.version) == true { return HTTPResponse(.notModified, version: entry.version) }
        return HTTPResponse(.ok, .bytes, entry.value, version: entry.version)
    }

    private func response(of version: Version, _ result: WriteResult) -> HTTPResponse {
        switch (form, result) {
        case (.status, _) where isDelete: return condition == .absent ? HTTPResponse(.noSuchKey) : HTTPResponse(.noContent)
        case (.status, _): return HTTPResponse(condition == .absent ? .created : .noContent, version: version)
        case (.result, .number(let number)): return HTTPResponse(.ok, .text, Array("\(number)".utf8), version: version)
        case (.words, _): return HTTPResponse(.ok, .text, Array("OK\n".utf8), version: isDelete ? nil : version)
        default: return HTTPResponse(.ok, version: version)
        }
    }

    /// A request that fails on a missing key anyway gets 404, whatever its precondition is (RFC 9110, section 13.2.1).
    private func response(toConflict present: Present) -> HTTPResponse {
        switch (condition, present.version) {
        case (nil, _): return HTTPResponse(.noSuchKey)
        case (_, nil) where isDelete && form == .status: return HTTPResponse(.noSuchKey)
        case (_, nil): return HTTPResponse(HTTPFault(.preconditionFailed, "there is no such key; nothing changed"))
        case (.absent, let version):
            return HTTPResponse(HTTPFault(.preconditionFailed, "the key has a value already; nothing changed"), version)
        case (_, let version):
            return HTTPResponse(
                HTTPFault(.preconditionFailed, "the value has changed since: read it again; nothing was written"), version)
        }
    }

    private var condition: Expectation? {
        if case .write(let write) = operation { write.condition } else { nil }
    }

    private var isDelete: Bool {
        if case .write(let write) = operation, case .delete = write.action { true } else { false }
    }
}

extension HTTPFault {
    static let noSuchKey = HTTPFault(.notFound, "there is no such key")

    /// The same for what an operator asks, in the words of JSON where nobody knows what came of it.
    package init(ofOrder outcome: Outcome) {
        if case .unknown = outcome, let words = outcome.unavailability {
            self.init(.gatewayTimeout, words, isOutcomeUnknown: true)
        } else {
            self.init(outcome)
        }
    }

    /// An outcome that brought nothing.
    package init(_ outcome: Outcome) {
        switch outcome {
        case .busy(let reason): self.init(.serviceUnavailable, reason + "; nothing was done, try again", isPassing: true)
        case .refused(let fault), .aborted(_, .refused(let fault)):
            self.init(fault == .wrongType ? .conflict : .badRequest, fault.message + "; nothing changed")
        case .full(let reason): self.init(.serviceUnavailable, reason + "; nothing was done")
        case .unknown(let reason):
            self.init(.gatewayTimeout, reason + "; the write may have taken effect, or may yet", isOutcomeUnknown: true)
        default: self.init(.serviceUnavailable, outcome.unavailability ?? "this answer has no form in HTTP", isPassing: true)
        }
    }
}
