// swift-tools-version: 6.2
import PackageDescription

/// The layers, top to bottom; a target sees only what it declares (ARCHITECTURE.md).
let swift: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    // With its internal names visible, as tests have it, a node takes a sixth fewer instructions for a request than without:
    // the compiler of Swift 6.3 then inlines what crosses modules, and counts fewer references (docs/bench.md).
    .unsafeFlags(["-enforce-exclusivity=unchecked", "-enable-testing"], .when(configuration: .release)),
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

func face(_ name: String, linker: [LinkerSetting] = []) -> Target {
    .target(name: name, path: "Sources/System/\(name.prefix(1))\(name.dropFirst(5))", linkerSettings: linker)
}

/// Its folder has the name without `Torc`: modules share one space of names with those of who uses the library.
func layer(_ name: String, on dependencies: [Target.Dependency]) -> Target {
    .target(name: name, dependencies: dependencies, path: "Sources/\(name.dropFirst(4))", swiftSettings: swift)
}

func program(_ name: String, in folder: String, on dependencies: [Target.Dependency]) -> Target {
    .executableTarget(name: name, dependencies: dependencies, path: "Sources/\(folder)", swiftSettings: swift)
}

func tests(
    _ name: String, of dependencies: [Target.Dependency], linker: [LinkerSetting] = []
) -> Target {
    .testTarget(
        name: name, dependencies: dependencies, path: "Tests/\(name)", swiftSettings: swift,
        linkerSettings: linker)
}

/// The functions of the C library that tests of storage put their own in the place of.
let faultyDisk: LinkerSetting = .unsafeFlags(
    ["fsync", "fdatasync"].flatMap { ["-Xlinker", "--export-dynamic-symbol=\($0)"] })

let package = Package(
    name: "torc",
    products: [
        .executable(name: "torc-node", targets: ["torc-node"]),
        .executable(name: "torc", targets: ["torc"]),
        .executable(name: "torc-sim", targets: ["torc-sim"]),
        .executable(name: "torc-torture", targets: ["torc-torture"]),
        .library(name: "TorcClient", targets: ["TorcClient", "Client"]),
    ],
    targets: [
        system("CTorcUV", "libuv1-dev", pkgConfig: "libuv"),
        system("CTorcXXHash", "libxxhash-dev"),
        system("CTorcEdit", "libedit-dev"),
        system("CTorcZstd", "libzstd-dev"),
        face("CTorcSimdJSON", linker: [.linkedLibrary("simdjson")]),
        .systemLibrary(name: "CTorcProcessor", path: "Sources/System/CProcessor"),
        // Debian's librocksdb-dev, but it is not linked: it is loaded when it is needed.
        face("CTorcRocksDB"),
        face("CTorcGNU"),
        // Debian's libtomlplusplus-dev: headers alone, nothing of it is linked.
        face("CTorcTOML"),
        face("CTorcDecimal"),
        face("CTorcOpenSSL", linker: [.linkedLibrary("ssl"), .linkedLibrary("crypto")]),
        face("CTorcHTTP", linker: [.linkedLibrary("http_parser")]),
        // Linked statically: who runs a node installs nothing for it.
        face("CTorcLua", linker: [.linkedLibrary(":liblua5.1-bitop.a"), .linkedLibrary(":liblua5.1.a"), .linkedLibrary("m")]),
        // The page that a node shows to browsers.
        .target(name: "CTorcBoard", path: "Sources/Board", exclude: ["page"]),

        layer("TorcProtocol", on: ["CTorcSimdJSON", "CTorcHTTP", "CTorcXXHash", "CTorcProcessor"]),
        layer("TorcCluster", on: ["TorcProtocol", "CTorcXXHash", "CTorcDecimal", "CTorcProcessor"]),
        layer(
            "TorcStorage", on: ["TorcCluster", "TorcProtocol", "CTorcGNU", "CTorcRocksDB", "CTorcXXHash", "CTorcProcessor"]),
        layer("TorcCrypto", on: ["CTorcOpenSSL"]),
        layer("TorcUV", on: ["TorcCrypto", "CTorcUV"]),
        layer("TorcClient", on: ["TorcRedis", "TorcProtocol", "TorcUV", "TorcCrypto"]),
        // What programs import that were written against the first release.
        .target(name: "Client", dependencies: ["TorcClient"], path: "Sources/Released/Client"),
        layer("TorcFlags", on: ["CTorcGNU"]),
        layer("TorcRedis", on: ["TorcProtocol", "CTorcDecimal"]),
        layer("TorcCollections", on: ["TorcRedis", "TorcProtocol", "CTorcXXHash", "CTorcDecimal"]),
        layer("TorcProcedures", on: ["TorcCollections", "TorcRedis", "TorcProtocol", "CTorcLua"]),
        layer(
            "TorcServer",
            on: [
                "TorcProcedures", "TorcRedis", "TorcProtocol", "TorcCluster", "TorcStorage", "TorcUV", "TorcCrypto", "CTorcBoard",
            ]),
        layer("TorcHistory", on: ["TorcCluster"]),
        layer("TorcSimulator", on: ["TorcProcedures", "TorcHistory", "TorcCluster", "TorcProtocol"]),
        layer("TorcBench", on: ["TorcClient", "TorcCluster", "TorcProtocol", "TorcUV", "TorcCrypto", "TorcFlags"]),
        program(
            "torc-node", in: "Node",
            on: ["TorcServer", "TorcStorage", "TorcProtocol", "TorcUV", "TorcFlags", "CTorcGNU", "CTorcTOML"]),
        program(
            "torc", in: "CLI",
            on: [
                "TorcBench", "TorcClient", "TorcRedis", "TorcProtocol", "TorcUV", "TorcCrypto", "TorcFlags", "CTorcEdit",
                "CTorcZstd",
            ]),
        program("torc-sim", in: "Sim", on: ["TorcSimulator", "TorcCluster", "TorcProtocol", "TorcFlags"]),
        program(
            "torc-torture", in: "Torture",
            on: ["TorcHistory", "TorcCluster", "TorcClient", "TorcProtocol", "TorcUV", "TorcFlags"]),

        tests("ProtocolTests", of: ["TorcProtocol"]),
        tests("RedisTests", of: ["TorcRedis", "TorcCluster", "TorcProtocol"]),
        tests("CollectionsTests", of: ["TorcCollections", "TorcRedis", "TorcProtocol"]),
        tests("ProceduresTests", of: ["TorcProcedures", "TorcRedis", "TorcProtocol"]),
        tests("ClusterTests", of: ["TorcProcedures", "TorcCluster", "TorcProtocol"]),
        tests("HistoryTests", of: ["TorcHistory", "TorcCluster"]),
        tests("SimulatorTests", of: ["TorcSimulator", "TorcCluster", "TorcProtocol"]),
        tests("StorageTests", of: ["TorcStorage", "TorcCluster", "TorcProtocol"], linker: [faultyDisk]),
        tests("CryptoTests", of: ["TorcCrypto"]),
        tests("UVTests", of: ["TorcUV", "TorcCrypto"]),
        tests("ServerTests", of: ["TorcServer", "TorcRedis", "TorcCluster", "TorcProtocol", "TorcUV", "TorcCrypto"]),
        tests("FlagsTests", of: ["TorcFlags"]),
        tests("ClientTests", of: ["TorcClient", "TorcProtocol"]),
        tests("BenchTests", of: ["TorcBench", "TorcClient", "TorcFlags", "TorcProtocol", "TorcUV"]),
        tests("NodeTests", of: ["torc-node", "TorcServer", "TorcFlags", "TorcProtocol"]),
        tests("CLITests", of: ["torc", "TorcClient", "TorcProtocol"]),
        tests("TortureTests", of: ["torc-torture", "TorcHistory", "TorcCluster"]),
        tests("Integration", of: ["TorcClient", "TorcProtocol", "TorcCluster", "TorcStorage"]),
    ],
    swiftLanguageModes: [.v6],
    cxxLanguageStandard: .cxx17
)
