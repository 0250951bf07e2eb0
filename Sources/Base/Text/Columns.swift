/// Aligns the columns of a text table.
package enum Columns {
    /// - Parameter firstNumber: the first of the columns that hold numbers, which are right-aligned.
    package static func lines(_ rows: [[String]], firstNumber: Int) -> [String] {
        var widths: [Int] = Array(repeating: 0, count: rows.map(\.count).max() ?? 0)
        for row in rows {
            for (column, cell) in row.enumerated() { widths[column] = max(widths[column], cell.count) }
        }
        return rows.map { row in
            let cells = row.indices.map { column in
                let padding = String(repeating: " ", count: widths[column] - row[column].count)
                return column < firstNumber ? row[column] + padding : padding + row[column]
            }
            return cells.joined(separator: "  ")
        }
    }
}
