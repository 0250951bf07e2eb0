import XCTest

@testable import TorcS3

/// The replies that S3 documents, but that a healthy store seldom sends. `test_backup_stores` runs against a real one.
final class S3ClientTests: XCTestCase {
    private var requests: [HTTPCall] = []

    private func client(_ answer: @escaping (HTTPCall) -> S3Reply) throws -> S3Client {
        let login = ["AWS_ACCESS_KEY_ID": "the-key-id", "AWS_SECRET_ACCESS_KEY": "the-secret"]
        let patience = S3Client.Patience(outage: .seconds(60), firstPause: .zero)
        return S3Client(try S3Settings { login[$0] }, patience: patience) { [unowned self] request in
            requests.append(request)
            return answer(request)
        }
    }

    private func client(_ replies: S3Reply...) throws -> S3Client {
        var left = replies[...]
        return try client { [unowned self] _ in left.popFirst() ?? error(400, "TooManyRequestsForThisTest") }
    }

    private func reply(_ body: String = "", _ status: Int = 200, _ headers: [String: String] = [:]) -> S3Reply {
        S3Reply(status: status, headers: headers, body: Array(body.utf8))
    }

    private func error(_ status: Int, _ code: String, _ message: String = "") -> S3Reply {
        reply(" \n<?xml version=\"1.0\"?><Error><Code>\(code)</Code><Message>\(message)</Message></Error>", status)
    }

    private var object: S3Location { get throws { try S3Location("s3://bucket/a b/file") } }
    private var begun: S3Reply { reply("<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>") }

    private func uploadTwoParts(by client: S3Client) throws {
        let upload = S3Upload(to: try object, by: client)
        try upload.write([UInt8](repeating: 7, count: S3Upload.partBytes(expecting: 0) + 1))
        try upload.finish()
    }

    func test_list_followsTokensPastAnEmptyPage_andDecodesNames() throws {
        func page(_ content: String) -> S3Reply {
            reply("<ListBucketResult><EncodingType>url</EncodingType>\(content)</ListBucketResult>")
        }
        let more = "<IsTruncated>true</IsTruncated><NextContinuationToken>"
        let client = try client(
            page("<Contents><Key>a+b/</Key><Size>0</Size></Contents>\(more)t&amp;1</NextContinuationToken>"),
            page("\(more)t2</NextContinuationToken>"), page("<Contents><Key>a+b/x%2B%C3%BC</Key><Size>5</Size></Contents>"))
        XCTAssertEqual(try client.list(S3Location("s3://bucket/a b")).map { "\($0.name) \($0.size)" }, ["x+ü 5"])
        XCTAssertEqual(
            requests.map { $0.target.prefix { $0 != "&" } },
            ["/?delimiter=%2F", "/?continuation-token=t%261", "/?continuation-token=t2"])
    }

    func test_transientErrors_areRepeated_andOthersAreNot() throws {
        let client = try client(
            error(503, "SlowDown"), reply("<html>", 502), error(400, "RequestTimeout"),
            error(403, "AccessDenied", "the-secret\nis wrong"))
        XCTAssertThrowsError(try client.delete(object)) {
            XCTAssertEqual(($0 as? S3Error)?.message, "the store says AccessDenied: *** is wrong (check the bucket's policy)")
        }
        XCTAssertEqual(requests.count, 4)
    }

    func test_bucketInAnotherRegion_isAskedThere() throws {
        try client(reply("", 301, ["x-amz-bucket-region": "eu-west-1"]), reply("", 204)).delete(object)
        XCTAssertEqual(requests.map { $0.headers["authorization"]?.split(separator: "/")[2] }, ["us-east-1", "eu-west-1"])
    }

    func test_completion_thatFailsWithStatus200_isNoSuccess() throws {
        let part = reply("", 200, ["etag": "\"t\""])
        XCTAssertThrowsError(
            try uploadTwoParts(by: client(begun, part, part, error(200, "InternalError"), error(200, "InvalidPart")))
        ) {
            XCTAssertEqual(($0 as? S3Error)?.code, "InvalidPart")
        }
        XCTAssertEqual(requests.map { $0.body?.count }[1...2], [8 << 20, 1])
    }

    func test_completion_whoseUploadIsGone_succeedsOnlyIfTheObjectIsItsOwn() throws {
        for isOwn in [true, false] {
            requests = []
            let client = try client { [unowned self] request in
                if request.target.hasSuffix("?uploads=") { return begun }
                if request.method == "POST" { return error(404, "NoSuchUpload") }
                let mark = isOwn ? requests[0].headers[S3Upload.markHeader] : "older"
                return reply("", 200, ["etag": "t", S3Upload.markHeader: mark ?? ""])
            }
            XCTAssertEqual((try? uploadTwoParts(by: client)) != nil, isOwn)
        }
    }

    func test_smallUpload_toAServerThatIsNoStore_fails() throws {
        XCTAssertThrowsError(try S3Upload(to: object, by: client(reply("<html>"))).finish())
        XCTAssertNoThrow(try S3Upload(to: object, by: client(reply("", 200, ["etag": "t"]))).finish())
    }

    func test_partSize_keepsS3sLimits_andLeavesRoomForMoreThanExpected() {
        for bytes: UInt64 in [0, 1 << 30, 100 << 30, 1 << 40, 5 << 40] {
            let size = S3Upload.partBytes(expecting: bytes)
            XCTAssertTrue(((5 << 20)...(5 << 30)).contains(size))
            XCTAssertGreaterThanOrEqual(UInt64(size) * 10_000, 8 * bytes)
        }
    }

    func test_parts_haveOneSize_andEachItsMD5() throws {
        let client = try client { [unowned self] request in
            request.method == "PUT"
                ? reply("", 200, ["etag": "t"]) : requests.count == 1 ? begun : reply("<CompleteMultipartUploadResult/>")
        }
        let upload = S3Upload(to: try object, by: client)
        for size in [3 << 20, 9 << 20, 4 << 20 - 1] { try upload.write([UInt8](repeating: 7, count: size)) }
        try upload.write([7] + Array("abc".utf8))
        try upload.finish()
        let parts = requests.filter { $0.method == "PUT" }
        XCTAssertEqual(parts.map { $0.body?.count }, [8 << 20, 8 << 20, 3])
        XCTAssertEqual(parts.last?.headers["content-md5"], "kAFQmDzST7DWlj99KOF/cg==")
    }

    /// The examples of S3's manual, "Signature Calculations for the Authorization Header".
    func test_signature_isThatOfAWSsExamples() throws {
        let keys = try Credentials(key: "AKIAIOSFODNN7EXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY")
        for (target, headers, signature) in [
            ("/test.txt", ["range": "bytes=0-9"], "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"),
            ("/?lifecycle=", [:], "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543"),
            ("/?max-keys=2&prefix=J", [:], "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"),
        ] {
            let call = HTTPCall(method: "GET", base: "https://examplebucket.s3.amazonaws.com", target: target, headers: headers)
            let signed = try call.signed(with: keys, region: "us-east-1", service: "s3", at: "20130524T000000Z")
            XCTAssertEqual(signed.headers["authorization"]?.suffix(64), signature[...])
        }
    }

    func test_download_staysWithOneVersion_andRefusesAnotherRange() throws {
        let first = reply("abc", 206, ["content-range": "bytes 0-2/6", "etag": "one"])
        let download = try S3Download(of: object, by: client(first, reply("def", 206, ["content-range": "bytes 3-5/6"])))
        XCTAssertEqual(try download.read(10), Array("abcdef".utf8))
        XCTAssertEqual(requests.map { $0.headers["if-match"] }, [nil, "one"])
        XCTAssertThrowsError(try S3Download(of: object, by: client(first, first)).read(10))
        XCTAssertEqual(try S3Download(of: object, by: client(error(416, "InvalidRange"))).read(1), [])
    }

    func test_xml_thatIsCutOrTooDeep_isNoDocument() {
        XCTAssertNil(XMLTree(Array("<a><b>1</b>".utf8)))
        XCTAssertNil(XMLTree(Array((String(repeating: "<a>", count: 100_000) + String(repeating: "</a>", count: 100_000)).utf8)))
        XCTAssertEqual(XMLTree(Array("<a><b>\(XMLTree.escape("<\"&>"))</b></a>".utf8))?["b"], "<\"&>")
    }
}
