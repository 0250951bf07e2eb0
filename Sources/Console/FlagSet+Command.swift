import TorcFlags

extension FlagSet {
    /// Parses the arguments of a command of `torc`. Its operands may stand before or after the flags.
    /// - Returns: nil if the help is wanted.
    package func read(_ words: [[UInt8]], of name: String, into defaults: Options) throws(UsageError) -> (
        Options, operands: [String]
    )? {
        let arguments: [String] = words.map { String(decoding: $0, as: UTF8.self) }
        let leading: ArraySlice<String> = arguments.prefix { $0 == "-" || !$0.hasPrefix("-") }
        do throws(FlagError) {
            guard case .run(let options, let others) = try parse([name] + arguments.dropFirst(leading.count), into: defaults)
            else {
                return nil
            }
            return (options, leading + others)
        } catch {
            throw UsageError("\(name): \(error); HELP \(name)")
        }
    }
}
