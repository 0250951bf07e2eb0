import XCTest

@testable import TorcS3

final class S3SettingsTests: XCTestCase {
    private let login = ["AWS_ACCESS_KEY_ID": "the-key-id", "AWS_SECRET_ACCESS_KEY": "the-secret"]

    private func settings(_ variables: [String: String]) throws -> S3Settings { try S3Settings { variables[$0] } }

    func test_files_giveWhatTheVariablesLeaveOut_forTheChosenProfile() throws {
        let home = NSTemporaryDirectory() + "/torc-s3-\(UUID())"
        try FileManager.default.createDirectory(atPath: home + "/.aws", withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: home) }
        try
            "[default]\naws_access_key_id=a\naws_secret_access_key=b\n\n[vault]\r\n# a note\naws_access_key_id = c\r\naws_secret_access_key = d==\naws_session_token = e\n"
            .write(toFile: home + "/.aws/credentials", atomically: false, encoding: .utf8)
        try
            "[default]\nregion = eu-west-1\n[profile vault]\nendpoint_url = http://store:9000/\ndynamodb =\n  endpoint_url = http://other\n[profile own]\nservices = mine\n[services mine]\ns3 =\n  endpoint_url = http://mine\n"
            .write(toFile: home + "/.aws/config", atomically: false, encoding: .utf8)
        let usual = try settings(["HOME": home])
        XCTAssertEqual(try usual.credentialSource(), .given(try Credentials(key: "a", secret: "b")))
        XCTAssertEqual(usual.region, "eu-west-1")
        let vault = try settings(["HOME": home, "AWS_PROFILE": "vault"])
        XCTAssertEqual(try vault.credentialSource(), .given(try Credentials(key: "c", secret: "d==", token: "e")))
        XCTAssertEqual(vault.url(of: "data"), "http://store:9000/data")
        XCTAssertEqual(
            try settings(login.merging(["HOME": home, "AWS_PROFILE": "own"]) { $1 }).url(of: "data"), "http://mine/data")
        let mixed = try settings(login.merging(["HOME": home, "AWS_PROFILE": "vault"]) { $1 })
        XCTAssertEqual(try mixed.credentialSource(), .given(try Credentials(key: "the-key-id", secret: "the-secret")))
    }

    private func settings(file text: String, _ variables: [String: String] = [:]) throws -> S3Settings {
        let path = NSTemporaryDirectory() + "/torc-s3-\(UUID())"
        try text.write(toFile: path, atomically: false, encoding: .utf8)
        addTeardownBlock { try FileManager.default.removeItem(atPath: path) }
        return try settings(variables.merging(["AWS_SHARED_CREDENTIALS_FILE": path]) { $1 })
    }

    func test_endpoint_inTheCredentialsFile_counts_alsoWithAByteOrderMark() throws {
        for start in ["", "\u{FEFF}"] {
            let found = try settings(file: start + "[default]\r\nendpoint_url = http://store\r\n", login)
            XCTAssertEqual(found.url(of: "data"), "http://store/data")
        }
    }

    func test_sourceProfileWithoutKeys_isRefused_insteadOfAnotherIdentity() {
        let text = "[default]\nrole_arn = r\nsource_profile = typo\naws_access_key_id = a\naws_secret_access_key = b\n"
        XCTAssertThrowsError(try settings(file: text)) { XCTAssertTrue("\($0)".contains("source_profile")) }
    }

    /// Choosing a source sends nothing.
    func test_metadataService_isChosenOnlyIfAVariableOrTheProfileAsks() throws {
        XCTAssertThrowsError(try settings([:])) { XCTAssertTrue("\($0)".contains("no credentials")) }
        let (asking, mock) = ("[default]\ncredential_source = Ec2InstanceMetadata\n", "http://127.0.0.1:9")
        XCTAssertEqual(try settings(["AWS_EC2_METADATA_SERVICE_ENDPOINT": mock]).credentialSource(), .instance(endpoint: mock))
        XCTAssertEqual(
            try settings(file: asking + "ec2_metadata_service_endpoint = \(mock)").credentialSource(), .instance(endpoint: mock))
        XCTAssertThrowsError(try settings(file: "[default]\nec2_metadata_service_endpoint = \(mock)"))
        XCTAssertThrowsError(try settings(file: asking, ["AWS_EC2_METADATA_DISABLED": "true"]))
    }

    func test_url_forAWS_hasTheBucketInTheHostUnlessItHasDots() throws {
        let aws = try settings(login.merging(["AWS_REGION": "eu-west-1"]) { $1 })
        XCTAssertEqual(aws.url(of: "my-data"), "https://my-data.s3.eu-west-1.amazonaws.com")
        XCTAssertEqual(aws.url(of: "my.data"), "https://s3.eu-west-1.amazonaws.com/my.data")
    }

    func test_badValues_areRefusedWithoutBeingQuoted() {
        for bad in [
            ["AWS_SESSION_TOKEN": "hidden\r\nx: y"], ["AWS_ENDPOINT_URL": "https://user:hidden@store"],
            ["AWS_ENDPOINT_URL": "hidden"],
            ["AWS_REGION": "hidden.example/"], ["AWS_SECRET_ACCESS_KEY": ""], ["AWS_CONFIG_FILE": "/missing"],
            ["AWS_PROFILE": "hidden"],
        ] {
            XCTAssertThrowsError(try settings(login.merging(bad) { $1 }), "\(bad)") { XCTAssertFalse("\($0)".contains("hidden")) }
        }
        for text in ["s3://", "s3://ab/x", "s3://user:hidden@bucket/x", "s3://bucket/" + String(repeating: "k", count: 1_025)] {
            XCTAssertThrowsError(try S3Location(text)) { XCTAssertFalse("\($0)".contains("hidden")) }
        }
    }

    func test_target_isInCanonicalForm() throws {
        var request = S3Request("GET", try S3Location("s3://bucket/a b/ü+~.x"))
        request.query = ["uploads": "", "prefix": "a/b=", "continuation-token": "x+y"]
        XCTAssertEqual(request.target, "/a%20b/%C3%BC%2B~.x?continuation-token=x%2By&prefix=a%2Fb%3D&uploads=")
    }
}
