import TorcProtocol

extension [NameEvent] {
    /// - Parameter change: what the write came to: it sets, or deletes.
    mutating func note(_ item: KeyedWrite, _ change: LogEntry.Change, wasThere: Bool) {
        func add(_ kind: KeyEvent.Kind) { append(NameEvent(kind: kind, name: item.key)) }
        guard case .set(_, let expiry) = change else { return wasThere ? add(.del) : () }
        // Redis deletes what a copy replaces.
        if !wasThere || item.write.source != nil { add(.new) }
        switch item.write.action {
        case .set: add(.set)
        case .add: add(.incrby)
        case .addDecimal: add(.incrbyfloat)
        case .append: add(.append)
        case .overwrite: add(.setrange)
        case .setBit: add(.setbit)
        case .copy: add(.copyTo)
        case .keep: if expiry == nil { add(.persist) }
        case .delete, .read: break
        }
        if expiry != nil, item.write.lifetime != .kept { add(.expire) }
    }

    /// A copy and the deletion of its source, in one batch, are a renaming.
    mutating func noteRenaming(by items: [KeyedWrite]) {
        guard suffix(2).map(\.kind) == [.copyTo, .del] else { return }
        removeLast(2)
        self += [NameEvent(kind: .renameFrom, name: items[1].key), NameEvent(kind: .renameTo, name: items[0].key)]
    }
}
