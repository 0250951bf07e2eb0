import CTorcGNU
import Glibc

/// What glibc's `malloc` is told: it reads that from the environment when a process starts, and from nowhere else.
///
/// The program begins anew at most once: what counts is the environment that the process was started with, as the kernel
/// keeps it. What a library that was loaded first (`LD_PRELOAD`) has made of its copy is neither asked nor handed on, for
/// the library will do the same again.
enum Malloc {
    /// Of each size of pieces, up to 1 KiB, a thread keeps so many that were freed, for what it allocates next; by default 7.
    /// A turn of a node in a ring takes hundreds of each of a few sizes, for entries of logs, and gives as many back. And its heap
    /// is to be in large pages, where the process may have them (`LargePages`).
    private static let setting = (name: "GLIBC_TUNABLES", value: "glibc.malloc.tcache_count=4096:glibc.malloc.hugetlb=1")

    /// Begins the program anew, as the same process, with the setting. Returns where it is there already or the environment
    /// has another, and where that cannot be done: it is only slower without.
    static func restartWithSetting() {
        guard torc_may_restart() != 0, let program = path("/proc/self/exe"),
            var text = try? SettingsText.contents(of: "/proc/self/environ", bytesMax: .max)
        else { return }
        // Variable after variable, each with a 0 behind it.
        if text.last != 0, !text.isEmpty { text.append(0) }
        let name = "\(setting.name)="
        guard !text.split(separator: 0).contains(where: { $0.starts(with: name.utf8) }) else { return }
        text += Array("\(name)\(setting.value)\0".utf8)
        text.withUnsafeMutableBufferPointer { bytes in
            guard let base = bytes.baseAddress else { return }
            var variables: [UnsafeMutablePointer<CChar>?] = []
            var start = 0
            for end in bytes.indices where bytes[end] == 0 {
                variables.append(UnsafeMutableRawPointer(base + start).assumingMemoryBound(to: CChar.self))
                start = end + 1
            }
            variables.append(nil)
            // By its own path: else tools would show it under the name of the link.
            execve(program, CommandLine.unsafeArgv, variables)
        }
    }

    /// Where a symbolic link leads; nil: that cannot be said.
    private static func path(_ link: String) -> String? {
        guard let path = realpath(link, nil) else { return nil }
        defer { free(path) }
        return String(cString: path)
    }
}
