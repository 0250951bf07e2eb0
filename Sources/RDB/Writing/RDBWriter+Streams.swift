import TorcBase

/// `RDBReader+Streams` and `RDBReader+Groups` describe the layout.
extension RDBWriter {
    /// Redis's default limits for a node.
    private static let nodeEntriesMax: Int = 100
    private static let nodeBytesMax: Int = 4_096

    /// - Parameter type: `stream` leaves out the counters.
    mutating func write(stream: RDBStream, as type: RDBType = .stream2, in form: ListpackForm = .padded) {
        write(type: type)
        stream.strings.withView { strings in
            let nodes: [ArraySlice<RDBStream.Entry>] = Self.nodes(of: stream.entries, strings)
            write(count: nodes.count)
            for node in nodes { write(node: node, strings, in: form) }
        }
        write(count: stream.entries.count)
        write(id: stream.lastID)
        if type == .stream2 {
            for id in [stream.entries.first?.id ?? .zero, stream.maxDeletedID] { write(id: id) }
            write(number: stream.entriesAdded)
        }
        write(count: stream.groups.count)
        for group in stream.groups { write(group: group, hasCounter: type == .stream2) }
    }

    private mutating func write(id: RDBStream.ID) {
        write(number: id.milliseconds)
        write(number: id.sequence)
    }

    private mutating func write(rawID id: RDBStream.ID) {
        bytes.append(bigEndian: id.milliseconds)
        bytes.append(bigEndian: id.sequence)
    }

    // MARK: Entries

    /// No node is empty.
    private static func nodes(of entries: [RDBStream.Entry], _ strings: RDBStrings.View) -> [ArraySlice<RDBStream.Entry>] {
        var nodes: [ArraySlice<RDBStream.Entry>] = []
        var (start, size): (Int, Int) = (0, 0)
        for (index, entry) in entries.enumerated() {
            size += strings[entry.strings].reduce(0) { $0 + $1.count }
            guard index == entries.count - 1 || index + 1 - start == nodeEntriesMax || size >= nodeBytesMax else { continue }
            nodes.append(entries[start...index])
            (start, size) = (index + 1, 0)
        }
        return nodes
    }

    private mutating func write(node: ArraySlice<RDBStream.Entry>, _ strings: RDBStrings.View, in form: ListpackForm) {
        let first: RDBStream.Entry = node[node.startIndex]
        var list: ListpackWriter = ListpackWriter(form)
        for count in [node.count, 0, first.fieldCount] { list.append(integer: Int64(count)) }
        for field in first.fields { list.append(string: strings[field]) }
        list.append(integer: 0)
        for entry in node { list.append(entry, after: first, strings) }
        write(count: 16)
        write(rawID: first.id)
        write(string: list.finished())
    }

    // MARK: Groups

    private mutating func write(group: RDBStream.Group, hasCounter: Bool) {
        write(string: group.name)
        write(id: group.lastID)
        if hasCounter { write(number: UInt64(truncatingIfNeeded: group.entriesRead ?? -1)) }
        write(count: group.pending.count)
        var owned: [[RDBStream.ID]] = Array(repeating: [], count: group.consumers.count)
        for pending in group.pending {
            write(rawID: pending.id)
            bytes.append(littleEndian: pending.deliveryTime)
            write(number: pending.deliveryCount)
            owned[pending.consumer].append(pending.id)
        }
        write(count: group.consumers.count)
        for (consumer, ids) in zip(group.consumers, owned) {
            write(string: consumer.name)
            bytes.append(littleEndian: consumer.seenTime)
            write(count: ids.count)
            for id in ids { write(rawID: id) }
        }
    }
}

extension ListpackWriter {
    /// - Parameter first: the first entry of the node.
    fileprivate mutating func append(_ entry: RDBStream.Entry, after first: RDBStream.Entry, _ strings: RDBStrings.View) {
        let sharesFields: Bool = entry.fields.elementsEqual(first.fields) { strings[$0].isSame(as: strings[$1]) }
        append(integer: sharesFields ? StreamEntryFlag.sameFields : 0)
        append(integer: Int64(bitPattern: entry.id.milliseconds &- first.id.milliseconds))
        append(integer: Int64(bitPattern: entry.id.sequence &- first.id.sequence))
        if !sharesFields { append(integer: Int64(entry.fieldCount)) }
        for field in entry.fields {
            if !sharesFields { append(string: strings[field]) }
            append(string: strings[field + 1])
        }
        append(integer: Int64(sharesFields ? entry.fieldCount + 3 : 2 * entry.fieldCount + 4))
    }
}

extension RDBStream.Entry {
    fileprivate var fieldCount: Int { strings.count / 2 }
    /// The indices of its fields in the stream's strings.
    fileprivate var fields: StrideTo<Int> { stride(from: strings.lowerBound, to: strings.upperBound, by: 2) }
}
