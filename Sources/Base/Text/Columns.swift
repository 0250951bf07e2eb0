/// Aligns the columns of a text table.
package enum Columns {
    /// - Parameter firstNumber: the first of the columns that hold numbers, which are right-aligned.
    package static func lines(_ rows: [[String]], firstNumber: Int) -> [String] {
        let widths: [Int] = (0..<(rows.map(\.count).max() ?? 0)).map { column in
            rows.map { column < $0.count ? $0[column].count : 0 }.max() ?? 0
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
