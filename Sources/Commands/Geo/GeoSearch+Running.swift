import TorcRedis

extension GeoSearch {
    private struct Hit {
        let member: Bytes
        let score, meters: Double
    }

    func run() throws(RedisFault) {
        var all = try hits()
        if let isAscending { try c.sort(&all) { isAscending ? $0.meters < $1.meters : $0.meters > $1.meters } }
        let hits = all.prefix(countMax ?? .max)
        if let target {
            let elements = hits.map { (c.joined($0.member), storesDistance ? $0.meters / metersPerUnit : $0.score) }
            return try SortedSet.store(
                elements, at: c.target(target), as: form == .byOptions ? .geosearchstore : .georadiusstore, in: c)
        }
        let details = details
        c.reply.array(hits.count)
        for hit in hits {
            try c.spend(1 + 8 * details + hit.member.count / 100)
            if details > 0 { c.reply.array(1 + details) }
            c.reply.bulk(hit.member)
            if with.distance { c.reply(distance: hit.meters / metersPerUnit) }
            if with.hash { c.reply.integer(Int(exactly: hit.score.rounded(.down)) ?? 0) }
            if with.point { c.reply(point: GeoPoint(score: hit.score)) }
        }
    }

    private func hits() throws(RedisFault) -> [Hit] {
        guard let set else { return [] }
        var hits: [Hit] = []
        for cell in shape.cells(around: center) {
            let scores = cell.scores
            var cursor = try set.byScore.cursor(at: set.count(below: scores.lowerBound))
            while let item = try cursor.next(), case let score = set.score(of: item), score < scores.upperBound {
                guard let meters = shape.meters(from: center, to: GeoPoint(score: score)) else { continue }
                hits.append(Hit(member: try set.member(of: item), score: score, meters: meters))
                if takesAny, hits.count == countMax { return hits }
            }
        }
        return hits
    }
}
