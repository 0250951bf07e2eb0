import Glibc

/// The source of the tests' random data, for one thread at a time. Its seed is `TORC_TEST_SEED`, or else 1. Each test class runs in
/// a process of its own, and so draws the same data in every run.
nonisolated(unsafe) package var testRandom = SeededGenerator(
    seed: getenv("TORC_TEST_SEED").flatMap { UInt64(String(cString: $0)) } ?? 1)
