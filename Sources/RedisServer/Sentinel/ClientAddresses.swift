import TorcModel
import TorcRequests

/// Where clients reach a node.
package struct ClientAddresses: Equatable {
    package let data: NodeAddress
    /// Nil if it has no Sentinel port.
    package var sentinel: NodeAddress?
    /// Nil if it has no read-only port.
    package var readOnly: NodeAddress?
    /// True if the system chose that port. It then changes at a restart, and a firewall may block it.
    package var isReadOnlyAutomatic: Bool = false
}

/// Between nodes each address is one row, as text, which is empty for a missing port.
extension ClientAddresses {
    package init(data: NodeAddress) { self.init(data: data, sentinel: nil) }

    init?(_ rows: [ReplyRow]) {
        func address(_ index: Int) -> NodeAddress? { NodeAddress(String(decoding: rows[index].bytes, as: UTF8.self)) }
        guard rows.count == 3, let data = address(0) else { return nil }
        self.init(data: data, sentinel: address(1), readOnly: address(2), isReadOnlyAutomatic: rows[2][0] != 0)
    }

    package var rows: [ReplyRow] {
        func row(_ address: NodeAddress?, _ numbers: [Int64] = []) -> ReplyRow {
            ReplyRow(numbers, bytes: Array((address?.description ?? "").utf8))
        }
        return [row(data), row(sentinel), row(readOnly, [isReadOnlyAutomatic ? 1 : 0])]
    }
}
