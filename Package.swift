// swift-tools-version: 6.2
import Foundation
import PackageDescription

/// Which branches and calls of a node are frequent. scripts/train renews the file (docs/design/benchmarks.md#the-profile).
#if compiler(>=6.3)
    let profileFlags: [String] = [
        "-Xfrontend", "-ir-profile-use=\(Context.packageDirectory)/Sources/torc-node.profdata",
        // A function that has changed since is compiled without its counts.
        "-Xllvm", "-no-pgo-warn-mismatch",
        // What the training did not reach must not be optimized for size.
        "-Xllvm", "-pgso=false",
    ]
#else
    let profileFlags: [String] = []
#endif

/// The layers, top to bottom; a target sees only what it declares (ARCHITECTURE.md).
let swift: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    // With its internal names visible, as tests have it, a node takes a sixth fewer instructions for a request than without:
    // the compiler of Swift 6.3 then inlines what crosses modules, and counts fewer references (docs/design/benchmarks.md).
    // Cross-module optimization specializes generic code for the modules that call it.
    .unsafeFlags(
        ["-enforce-exclusivity=unchecked", "-enable-testing", "-cross-module-optimization"], .when(configuration: .release)),
    .unsafeFlags(profileFlags, .when(configuration: .release)),
    // The defects that prove the simulator's checks; optimized builds leave them out, but for those that are
    // told to have them with -Xswiftc -DDEFECTS.
    .define("DEFECTS", .when(configuration: .debug)),
]

/// A Debian library that Swift sees through a module map, or by a small face in C, in Sources/System.
func system(_ name: String, _ package: String, pkgConfig: String? = nil) -> Target {
    .systemLibrary(
        name: name, path: "Sources/System/\(name.prefix(1))\(name.dropFirst(5))", pkgConfig: pkgConfig,
        providers: [.apt([package])])
}

func face(_ name: String, on dependencies: [Target.Dependency] = [], linker: [LinkerSetting] = []) -> Target {
    .target(
        name: name, dependencies: dependencies, path: "Sources/System/\(name.prefix(1))\(name.dropFirst(5))",
        linkerSettings: linker)
}

/// Its folder has the name without `Torc`: modules share one space of names with those of who uses the library.
func layer(_ name: String, on dependencies: [Target.Dependency]) -> Target {
    .target(name: name, dependencies: dependencies, path: "Sources/\(name.dropFirst(4))", swiftSettings: swift)
}

/// A library that tests the product and is not shipped.
func tool(_ name: String, on dependencies: [Target.Dependency]) -> Target {
    .target(name: name, dependencies: dependencies, path: "Sources/Tools/\(name.dropFirst(4))", swiftSettings: swift)
}

func program(_ name: String, in folder: String, on dependencies: [Target.Dependency]) -> Target {
    .executableTarget(name: name, dependencies: dependencies, path: "Sources/\(folder)", swiftSettings: swift)
}

func tests(
    _ name: String, of dependencies: [Target.Dependency], linker: [LinkerSetting] = []
) -> Target {
    // Optimizing the tests' own code would take longer than it saves.
    .testTarget(
        name: name, dependencies: dependencies + ["TorcTestRandom"], path: "Tests/\(name)",
        swiftSettings: swift + [.unsafeFlags(["-Onone"], .when(configuration: .release))],
        linkerSettings: linker)
}

/// The functions of the C library that tests of storage put their own in the place of.
let faultyDisk: LinkerSetting = .unsafeFlags(
    ["fsync", "fdatasync"].flatMap { ["-Xlinker", "--export-dynamic-symbol=\($0)"] })

/// Where git keeps HEAD if this checkout is a linked worktree or a submodule, whose `.git` is a file with a path in it.
func linkedGitFiles() -> [CXXSetting] {
    let (root, prefix) = (Context.packageDirectory, "gitdir: ")
    guard let line = try? String(contentsOfFile: "\(root)/.git", encoding: .utf8), line.hasPrefix(prefix) else { return [] }
    let path = line.dropFirst(prefix.count).trimmingCharacters(in: .newlines)
    let folder = path.hasPrefix("/") ? path : "\(root)/\(path)"
    return [.define("GIT_HEAD", to: "\"\(folder)/HEAD\""), .define("GIT_REFLOG", to: "\"\(folder)/logs/HEAD\"")]
}

let package = Package(
    name: "torc",
    products: [
        .executable(name: "torc-node", targets: ["torc-node", "CTorcStamp"]),
        .executable(name: "torc", targets: ["torc", "CTorcStamp"]),
        .executable(name: "torc-sim", targets: ["torc-sim", "CTorcStamp"]),
        .executable(name: "torc-torture", targets: ["torc-torture", "CTorcStamp"]),
        .library(name: "TorcClient", targets: ["TorcClient"]),
    ],
    targets: [
        system("CTorcUV", "libuv1-dev", pkgConfig: "libuv"),
        system("CTorcXXHash", "libxxhash-dev"),
        system("CTorcEdit", "libedit-dev"),
        system("CTorcZstd", "libzstd-dev"),
        system("CTorcZlib", "zlib1g-dev"),
        system("CTorcCurl", "libcurl4-openssl-dev"),
        system("CTorcExpat", "libexpat1-dev"),
        system("CTorcLZF", "liblzf-dev"),
        face("CTorcSimdJSON", linker: [.linkedLibrary("simdjson")]),
        .systemLibrary(name: "CTorcProcessor", path: "Sources/System/CProcessor"),
        system("CTorcRocksDB", "librocksdb-dev"),
        // The commit. No target may depend on CTorcStamp, or each commit would recompile it: the products above link it.
        .systemLibrary(name: "CTorcCommit", path: "Sources/System/CCommit"),
        .target(name: "CTorcStamp", path: "Sources/System/CStamp", cxxSettings: linkedGitFiles()),
        face("CTorcGNU"),
        face("CTorcAIO"),
        // Debian's libtomlplusplus-dev: headers alone, nothing of it is linked.
        face("CTorcTOML"),
        face("CTorcDecimal"),
        face("CTorcOpenSSL", linker: [.linkedLibrary("ssl"), .linkedLibrary("crypto")]),
        // Lua is linked statically, so it needs no package at run time. libcrypto has the SHA-1 of scripts.
        face(
            "CTorcLua", on: ["CTorcDecimal"],
            linker: [":liblua5.1-bitop.a", ":liblua5.1.a", "m", "crypto"].map { .linkedLibrary($0) }),
        // The page that a node shows to browsers.
        .target(name: "CTorcBoard", path: "Sources/Board", exclude: ["page"]),

        layer("TorcBase", on: ["CTorcProcessor"]),
        layer("TorcDefects", on: []),
        layer("TorcModel", on: ["TorcBase", "CTorcXXHash", "CTorcProcessor"]),
        layer("TorcRequests", on: ["TorcModel", "TorcBase"]),
        layer("TorcAdmin", on: ["TorcModel", "TorcBase"]),
        layer("TorcEngine", on: ["TorcRequests", "TorcModel", "TorcBase", "CTorcXXHash"]),
        layer("TorcRDB", on: ["TorcBase", "CTorcLZF"]),
        layer("TorcFeed", on: ["TorcDefects", "TorcRequests", "TorcModel", "TorcBase"]),
        layer("TorcWire", on: ["TorcRequests", "TorcAdmin", "TorcModel", "TorcBase"]),
        layer("TorcInterface", on: ["TorcDefects", "TorcRequests", "TorcAdmin", "TorcModel", "TorcBase"]),
        layer("TorcProtocol", on: ["TorcRequests", "TorcAdmin", "TorcModel", "TorcBase", "CTorcSimdJSON", "CTorcProcessor"]),
        layer("TorcStore", on: ["TorcModel", "TorcBase", "CTorcXXHash", "CTorcProcessor"]),
        layer("TorcMembership", on: ["TorcWire", "TorcModel", "TorcBase"]),
        layer("TorcControl", on: ["TorcMembership", "TorcInterface", "TorcWire", "TorcModel", "TorcBase"]),
        layer("TorcConsensus", on: ["TorcWire", "TorcModel", "TorcBase"]),
        layer(
            "TorcReplication",
            on: [
                "TorcConsensus", "TorcMembership", "TorcInterface", "TorcStore", "TorcWire", "TorcModel", "TorcBase",
                "CTorcXXHash",
                "CTorcProcessor",
            ]),
        layer("TorcKeyspace", on: ["TorcReplication", "TorcEngine", "TorcStore", "TorcWire", "TorcModel", "TorcBase"]),
        layer("TorcServing", on: ["TorcKeyspace", "TorcReplication", "TorcEngine", "CTorcXXHash"]),
        layer("TorcCoordination", on: ["TorcServing", "TorcReplication", "TorcEngine", "TorcWire", "TorcModel", "TorcBase"]),
        layer(
            "TorcCluster",
            on: [
                "TorcControl", "TorcCoordination", "TorcServing", "TorcReplication", "TorcMembership", "TorcStore", "TorcWire",
                "TorcModel", "TorcBase",
            ]),
        layer(
            "TorcStorage",
            on: ["TorcStore", "TorcModel", "TorcBase", "CTorcAIO", "CTorcGNU", "CTorcRocksDB", "CTorcXXHash", "CTorcProcessor"]),
        layer("TorcCrypto", on: ["TorcBase", "CTorcOpenSSL"]),
        layer("TorcUV", on: ["TorcBase", "TorcCrypto", "CTorcUV"]),
        layer("TorcS3", on: ["TorcProtocol", "TorcBase", "TorcCrypto", "CTorcCurl", "CTorcExpat", "CTorcGNU"]),
        layer("TorcClient", on: ["TorcRedis", "TorcProtocol", "TorcModel", "TorcBase", "TorcUV", "TorcCrypto"]),
        layer("TorcFlags", on: ["CTorcGNU", "CTorcCommit"]),
        layer("TorcConsole", on: ["TorcFlags", "TorcBase", "TorcCrypto"]),
        layer("TorcBackupFiles", on: ["TorcS3", "TorcConsole", "TorcCrypto", "TorcBase"]),
        layer("TorcSetup", on: ["TorcConsole", "TorcFlags", "TorcProtocol", "TorcModel", "TorcBase", "TorcUV", "TorcCrypto"]),
        layer("TorcRestart", on: ["TorcClient", "TorcConsole", "TorcFlags", "TorcProtocol", "TorcModel"]),
        layer("TorcRedis", on: ["TorcProtocol", "TorcModel", "TorcBase", "CTorcDecimal"]),
        layer(
            "TorcCommands",
            on: ["TorcRedis", "TorcProtocol", "TorcEngine", "TorcRDB", "TorcModel", "TorcBase", "CTorcXXHash", "CTorcDecimal"]),
        layer(
            "TorcProcedures",
            on: ["TorcCommands", "TorcRedis", "TorcProtocol", "TorcEngine", "TorcRDB", "TorcModel", "TorcBase", "CTorcLua"]),
        layer(
            "TorcSnapshot",
            on: ["TorcCommands", "TorcConsole", "TorcRedis", "TorcEngine", "TorcRDB", "TorcModel", "TorcBase", "CTorcZstd"]),
        layer(
            "TorcRingAccess",
            on: [
                "TorcClient", "TorcSnapshot", "TorcConsole", "TorcFlags", "TorcRedis", "TorcRDB", "TorcProtocol", "TorcModel",
                "TorcBase",
                "TorcUV", "TorcCrypto",
            ]),
        layer("TorcBackups", on: ["TorcRingAccess", "TorcBackupFiles", "TorcFeed", "CTorcGNU"]),
        layer("TorcFollowing", on: ["TorcBackups", "TorcRingAccess", "TorcBackupFiles", "TorcFeed", "TorcS3"]),
        layer(
            "TorcMigration",
            on: [
                "TorcFollowing", "TorcBackups", "TorcRingAccess", "TorcProcedures", "TorcCommands", "TorcEngine", "CTorcZstd",
                "CTorcZlib",
            ]),
        layer(
            "TorcConnections",
            on: [
                "TorcInterface", "TorcRedis", "TorcProtocol", "TorcWire", "TorcModel", "TorcBase", "TorcUV", "TorcCrypto",
                "CTorcCommit",
            ]),
        layer(
            "TorcRedisServer",
            on: ["TorcConnections", "TorcCoordination", "TorcProcedures", "TorcEngine", "TorcRDB", "TorcSnapshot"]),
        layer("TorcHTTPServer", on: ["TorcConnections", "TorcSnapshot", "CTorcBoard"]),
        layer("TorcServer", on: ["TorcRedisServer", "TorcHTTPServer", "TorcConnections", "TorcCluster", "TorcStorage"]),
        tool("TorcHistory", on: ["TorcBase"]),
        tool(
            "TorcSimulator",
            on: [
                "TorcProcedures", "TorcRedis", "TorcHistory", "TorcCluster", "TorcFeed", "TorcProtocol", "TorcWire", "TorcModel",
                "TorcBase",
            ]),
        layer(
            "TorcBench",
            on: ["TorcClient", "TorcProtocol", "TorcModel", "TorcBase", "TorcUV", "TorcCrypto", "TorcFlags"]),
        program(
            "torc-node", in: "Node",
            on: [
                "TorcServer", "TorcStorage", "TorcRedis", "TorcProtocol", "TorcModel", "TorcUV", "TorcFlags", "CTorcGNU",
                "CTorcTOML",
            ]),
        program(
            "torc", in: "CLI",
            on: [
                "TorcMigration", "TorcFollowing", "TorcBackups", "TorcRingAccess", "TorcBench", "TorcSetup", "TorcRestart",
                "TorcClient",
                "TorcConsole", "TorcFlags", "CTorcEdit",
            ]),
        // What scripts/ring builds.
        layer("TorcPrograms", on: ["torc-node", "torc"]),
        program("torc-sim", in: "Tools/Sim", on: ["TorcSimulator", "TorcCluster", "TorcBase", "TorcFlags"]),
        program(
            "torc-torture", in: "Tools/Torture",
            on: ["TorcHistory", "TorcClient", "TorcProtocol", "TorcModel", "TorcBase", "TorcUV", "TorcFlags"]),

        .target(name: "TorcTestSupport", dependencies: ["TorcProcedures", "TorcEngine", "TorcModel"], path: "Tests/Support"),
        .target(name: "TorcTestShards", dependencies: ["TorcModel"], path: "Tests/Shards"),
        .target(name: "TorcTestStore", dependencies: ["TorcTestShards", "TorcReplication", "TorcStore"], path: "Tests/Store"),
        .target(name: "TorcTestRandom", path: "Tests/Random"),
        tests("BaseTests", of: ["TorcBase"]),
        tests("ModelTests", of: ["TorcTestSupport", "TorcModel", "TorcBase"]),
        tests("RequestsTests", of: ["TorcTestSupport", "TorcRequests"]),
        tests("AdminTests", of: ["TorcTestSupport", "TorcAdmin"]),
        tests("KeyspaceTests", of: ["TorcTestShards", "TorcKeyspace"]),
        tests("InterfaceTests", of: ["TorcInterface", "TorcModel"]),
        tests("EngineTests", of: ["TorcTestSupport", "TorcEngine", "TorcModel", "TorcBase"]),
        tests("RDBTests", of: ["TorcRDB", "TorcBase"]),
        tests("FeedTests", of: ["TorcFeed", "TorcModel", "TorcBase"]),
        tests("WireTests", of: ["TorcTestShards", "TorcWire", "TorcModel", "TorcBase"]),
        tests("ProtocolTests", of: ["TorcProtocol", "TorcModel", "TorcBase"]),
        tests(
            "RedisTests",
            of: [
                "TorcTestSupport", "TorcProcedures", "TorcCommands", "TorcRedis", "TorcProtocol", "TorcEngine",
                "TorcModel", "TorcBase",
            ]),
        tests("CommandsTests", of: ["TorcTestSupport", "TorcCommands", "TorcRedis", "TorcProtocol", "TorcEngine", "TorcModel"]),
        tests(
            "ProceduresTests",
            of: ["TorcTestSupport", "TorcProcedures", "TorcCommands", "TorcRedis", "TorcProtocol", "TorcEngine", "TorcModel"]),
        tests("MembershipTests", of: ["TorcTestSupport", "TorcMembership", "TorcModel", "TorcBase"]),
        tests("ConsensusTests", of: ["TorcTestShards", "TorcTestSupport", "TorcConsensus", "TorcWire", "TorcModel", "TorcBase"]),
        tests("ControlTests", of: ["TorcControl", "TorcModel", "TorcBase"]),
        tests("CoordinationTests", of: ["TorcCoordination", "TorcReplication", "TorcWire", "TorcModel", "TorcBase"]),
        tests("ServingTests", of: ["TorcTestShards", "TorcServing", "TorcModel", "TorcBase"]),
        tests(
            "ReplicationTests", of: ["TorcTestSupport", "TorcTestStore", "TorcReplication", "TorcWire", "TorcModel", "TorcBase"]),
        tests(
            "ClusterTests",
            of: ["TorcTestSupport", "TorcTestStore", "TorcProcedures", "TorcCluster", "TorcWire", "TorcModel", "TorcBase"]),
        tests("HistoryTests", of: ["TorcHistory", "TorcBase"]),
        tests(
            "SimulatorTests",
            of: ["TorcTestShards", "TorcSimulator", "TorcCluster", "TorcFeed", "TorcWire", "TorcModel", "TorcBase"]),
        tests("StorageTests", of: ["TorcTestShards", "TorcStorage", "TorcStore", "TorcModel", "TorcBase"], linker: [faultyDisk]),
        tests("CryptoTests", of: ["TorcCrypto"]),
        tests("S3Tests", of: ["TorcS3"]),
        tests("UVTests", of: ["TorcUV", "TorcBase", "TorcCrypto"]),
        tests(
            "ServerTests",
            of: [
                "TorcTestSupport", "TorcServer", "TorcRedis", "TorcCluster", "TorcProtocol", "TorcWire", "TorcEngine",
                "TorcModel", "TorcBase", "TorcUV", "TorcCrypto",
            ]),
        tests("FlagsTests", of: ["TorcFlags"]),
        tests("ClientTests", of: ["TorcClient", "TorcProtocol", "TorcModel"]),
        tests("BenchTests", of: ["TorcBench", "TorcClient", "TorcFlags", "TorcProtocol", "TorcModel", "TorcUV"]),
        tests("NodeTests", of: ["TorcTestSupport", "torc-node", "TorcServer", "TorcFlags"]),
        tests("BackupsTests", of: ["TorcBackups", "TorcBackupFiles", "TorcModel"]),
        tests("FollowingTests", of: ["TorcFollowing", "TorcBackups", "TorcFeed", "TorcModel"]),
        tests("MigrationTests", of: ["TorcMigration", "TorcProtocol", "TorcModel"]),
        tests("CLITests", of: ["torc", "TorcConsole", "TorcClient", "TorcModel"]),
        tests("RestartTests", of: ["TorcRestart", "TorcClient"]),
        tests("TortureTests", of: ["torc-torture", "TorcHistory", "TorcBase"]),
        tests("Integration", of: ["TorcClient", "TorcProtocol", "TorcModel", "TorcBase", "TorcCluster", "TorcStorage"]),
    ],
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)

/// The names of all targets that this one depends on, directly or not.
func dependencyNames(of name: String, among targets: [Target]) -> Set<String> {
    var (found, open): (Set<String>, [String]) = ([], [name])
    while let next = open.popLast() {
        for case .byNameItem(let other, _) in targets.first(where: { $0.name == next })?.dependencies ?? []
        where found.insert(other).inserted {
            open.append(other)
        }
    }
    return found
}

// SwiftPM recompiles a module only when a direct dependency changes, but optimized code also contains the field offsets of indirect
// ones. Without this, an incremental build can link stale code that crashes.
for target in package.targets where !target.dependencies.isEmpty {
    target.dependencies = dependencyNames(of: target.name, among: package.targets).sorted().map { .byName(name: $0) }
}
