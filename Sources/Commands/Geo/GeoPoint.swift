import Glibc

/// A place on a sphere, in degrees. Constants and the order of roundings are those that give Redis's digits.
struct GeoPoint {
    static let earthRadiusMeters = 6_372_797.560_856
    /// Where Web Mercator ends.
    static let latitudeMax = 85.051_128_78
    static let radiansPerDegree = Double.pi / 180

    let longitude, latitude: Double

    var isOnMap: Bool { abs(longitude) <= 180 && abs(latitude) <= Self.latitudeMax }
    var score: Double { Double(GeoCell(of: self).bits) }

    /// The standard one, whose map reaches the poles. 52 bits leave nothing for the eleventh letter.
    var geohash: [UInt8] {
        let letters = Array("0123456789bcdefghjkmnpqrstuvwxyz".utf8)
        let bits = GeoCell(of: self, latitudeMax: 90).bits
        let text: [UInt8] = stride(from: 47, through: 2, by: -5).map { (shift: Int) in letters[Int(bits >> shift) & 31] }
        return text + [letters[0]]
    }

    /// By the haversine formula.
    func meters(to other: GeoPoint) -> Double {
        let (from, to) = (latitude * Self.radiansPerDegree, other.latitude * Self.radiansPerDegree)
        let across = sin((other.longitude * Self.radiansPerDegree - longitude * Self.radiansPerDegree) / 2)
        guard across != 0 else { return Self.earthRadiusMeters * abs(to - from) }
        let along = sin((to - from) / 2)
        let haversine = along * along + cos(from) * cos(to) * across * across
        return 2 * Self.earthRadiusMeters * asin(min(haversine.squareRoot(), 1))
    }
}

extension GeoPoint {
    /// The middle of its cell. ZADD may have given any score.
    init(score: Double) {
        let whole = score.rounded(.towardZero)
        let cell = GeoCell(bits: UInt64(exactly: whole) ?? UInt64(bitPattern: Int64(exactly: whole) ?? 0))
        self.init(
            longitude: min((cell.west + cell.east) / 2, 180), latitude: min((cell.south + cell.north) / 2, Self.latitudeMax))
    }
}
