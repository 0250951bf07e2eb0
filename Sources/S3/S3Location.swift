/// An object, or the prefix of a folder of objects: `s3://bucket/key`. The key is taken literally, as AWS's tools take it.
package struct S3Location: Equatable {
    private static let scheme: String = "s3://"
    private static let keyBytesMax: Int = 1_024

    package let bucket: String
    package private(set) var key: String

    package static func isLocation(_ text: String) -> Bool { text.lowercased().hasPrefix(scheme) }

    package init(_ text: String) throws(S3Error) {
        let rest: ArraySlice<UInt8> = Array(text.utf8).dropFirst(Self.scheme.utf8.count)
        let name: ArraySlice<UInt8> = rest.prefix { $0 != UInt8(ascii: "/") }
        (bucket, key) = (String(decoding: name, as: UTF8.self), String(decoding: rest.dropFirst(name.count + 1), as: UTF8.self))
        // The text is not repeated, since it may hold a password.
        guard Self.isLocation(text), (3...255).contains(name.count), PercentEncoding.encode(bucket) == bucket else {
            throw S3Error("expected s3://bucket/name, with only letters, digits, dots and hyphens in the bucket")
        }
        guard key.utf8.count <= Self.keyBytesMax else { throw S3Error("a name in S3 has at most \(Self.keyBytesMax) bytes") }
    }

    /// True if it names no object.
    package var isFolder: Bool { key.isEmpty || key.utf8.last == UInt8(ascii: "/") }

    var asFolder: S3Location {
        var folder: S3Location = self
        if !isFolder { folder.key += "/" }
        return folder
    }
}
