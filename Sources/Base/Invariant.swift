/// Stops the process if a rule of Torc's own code is broken, in every build. Records and replies leave a node only at the end of a
/// turn, so nothing that the turn has computed is stored or answered, and the other members take over.
///
/// Use it only for a cheap condition that no client, peer or disk can break.
@inline(__always)
package func invariant(_ holds: Bool, _ rule: StaticString, file: StaticString = #fileID, line: UInt = #line) {
    if !holds { stop(breaking: rule, file: file, line: line) }
}

@inline(never)
private func stop(breaking rule: StaticString, file: StaticString, line: UInt) -> Never {
    fatalError("broken invariant: \(rule)", file: file, line: line)
}
