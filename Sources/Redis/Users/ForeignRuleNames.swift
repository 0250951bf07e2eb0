/// Commands and categories of Redis 8 and Valkey 9 that Torc lacks. A rule may name them, to no effect, so their ACLs load unchanged.
enum ForeignRuleNames {
    private static let names: Set<Substring> = Set(
        """
        @array @bloom @cms @cuckoo @json @search @tdigest @timeseries @topk
        arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan
        arseek arset
        client|capa client|import-source script|show
        clusterscan trimslots cluster|cancelslotmigrations cluster|flushslot cluster|getslotmigrations cluster|migrateslots
        cluster|migration cluster|slot-stats cluster|syncslots
        commandlog commandlog|get commandlog|help commandlog|len commandlog|reset
        hotkeys hotkeys|get hotkeys|help hotkeys|reset hotkeys|start hotkeys|stop
        vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim
        xcfgset xidmprecord xnack
        """.split(whereSeparator: \.isWhitespace))

    /// - Parameter name: in lower case.
    static func contains(_ name: String) -> Bool { names.contains(name[...]) || Unsupported.reason(name) != nil }
}
