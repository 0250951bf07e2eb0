/// Facts of Redis 7.2, so that client libraries find what they look for; the sentences and costs are Torc's.
extension CommandPage {
    static let places: [CommandPage] = pages(
        of: .geo,
        [
            Self(
                "geoadd", -5, "3.2.0", flags: "write denyoom", keys: [.one("RW update")], cost: "O(M log N)",
                takes: "key [condition(NX|XX)] [change=CH] data(longitude:double latitude:double member)...",
                "Adds places to a sorted set."),
            Self(
                "geodist", -4, "3.2.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N)",
                takes: "key member1 member2 [unit(M|KM|FT|MI)]", "How far two places are apart."),
            Self(
                "geohash", -2, "3.2.0", flags: "readonly", keys: [.one("RO access")], cost: "O(M log N)",
                takes: "key [member...]",
                "The geohashes of places."),
            Self(
                "geopos", -2, "3.2.0", flags: "readonly", keys: [.one("RO access")], cost: "O(M log N)", takes: "key [member...]",
                "The coordinates of places."),
            Self(
                "georadius", -6, "3.2.0", flags: "write denyoom movablekeys",
                keys: [
                    .one("RO access"), .one("OW update", behind: "STORE", from: 6),
                    .one("OW update", behind: "STOREDIST", from: 6),
                ], cost: "O(log N + M log M)", deprecated: ("6.2.0", "GEOSEARCH"),
                takes: """
                    key longitude:double latitude:double radius:double unit(M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] \
                    [count-block(COUNT count:integer [ANY])] [order(ASC|DESC)] [store(STORE storekey:key|STOREDIST \
                    storedistkey:key)]
                    """, "The places around a point."),
            Self(
                "georadius_ro", -6, "3.2.10", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M log M)",
                deprecated: ("6.2.0", "GEOSEARCH"),
                takes: """
                    key longitude:double latitude:double radius:double unit(M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] \
                    [count-block(COUNT count:integer [ANY])] [order(ASC|DESC)]
                    """, "GEORADIUS that stores nothing."),
            Self(
                "georadiusbymember", -5, "3.2.0", flags: "write denyoom movablekeys",
                keys: [
                    .one("RO access"), .one("OW update", behind: "STORE", from: 5),
                    .one("OW update", behind: "STOREDIST", from: 5),
                ], cost: "O(log N + M log M)", deprecated: ("6.2.0", "GEOSEARCH"),
                takes: """
                    key member radius:double unit(M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [count-block(COUNT \
                    count:integer [ANY])] [order(ASC|DESC)] [store(STORE storekey:key|STOREDIST storedistkey:key)]
                    """, "The places around a member."),
            Self(
                "georadiusbymember_ro", -5, "3.2.10", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M log M)",
                deprecated: ("6.2.0", "GEOSEARCH"),
                takes: """
                    key member radius:double unit(M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [count-block(COUNT \
                    count:integer [ANY])] [order(ASC|DESC)]
                    """, "GEORADIUSBYMEMBER that stores nothing."),
            Self(
                "geosearch", -7, "6.2.0", flags: "readonly", keys: [.one("RO access")], cost: "O(log N + M log M)",
                takes: """
                    key from(FROMMEMBER member|FROMLONLAT fromlonlat(longitude:double latitude:double)) by(circle(BYRADIUS \
                    radius:double unit(M|KM|FT|MI))|box(BYBOX width:double height:double unit(M|KM|FT|MI))) [order(ASC|DESC)] \
                    [count-block(COUNT count:integer [ANY])] [WITHCOORD] [WITHDIST] [WITHHASH]
                    """, "The places in a circle or box."),
            Self(
                "geosearchstore", -8, "6.2.0", flags: "write denyoom", keys: [.one("OW update"), .one("RO access", at: 2)],
                cost: "O(log N + M log M)",
                takes: """
                    destination:key source:key from(FROMMEMBER member|FROMLONLAT fromlonlat(longitude:double latitude:double)) \
                    by(circle(BYRADIUS radius:double unit(M|KM|FT|MI))|box(BYBOX width:double height:double unit(M|KM|FT|MI))) \
                    [order(ASC|DESC)] [count-block(COUNT count:integer [ANY])] [STOREDIST]
                    """, "Keeps the result of GEOSEARCH under a key."),
        ])
}
