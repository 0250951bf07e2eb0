import Testing
import TorcModel

@testable import TorcCommands

struct FieldExpiryTests {
    /// What the slot's leader does when the hash's timer is due.
    private func sweep(_ slot: OneSlot, countMax: Int) throws -> Int? {
        try slot.write { context in
            let entry = try [UInt8(ascii: "k")].withUnsafeBytes { try context.key($0) }
            return entry.fieldExpiry == nil ? 0 : context.removeExpiredFields(of: entry, countMax: countMax)
        }
    }

    @Test(arguments: [(0, 8), (0, 700), (300, 80)])
    func randomCommands_whileTimePasses_agreeWithADictionary(length: Int, count: Int) throws {
        let (slot, start) = (OneSlot(), String(repeating: "x", count: length))
        var model: [String: UInt64] = [:]
        for _ in 0..<1_500 {
            let (field, time) = (start + String(slot.draw(count)), slot.now.milliseconds + 1 + UInt64(slot.draw(2 * count)))
            switch slot.draw(12) {
            case 0: #expect(slot.run("hset k \(field) v") == (model.updateValue(.max, forKey: field) == nil ? ":1" : ":0"))
            case 1: #expect(slot.run("hdel k \(field)") == (model.removeValue(forKey: field) == nil ? ":0" : ":1"))
            case 2: #expect(try sweep(slot, countMax: 3) != nil)
            case 3, 4, 5: slot.now = Timestamp(milliseconds: slot.now.milliseconds + UInt64(slot.draw(8)))
            default:
                slot.run("hsetex k pxat \(time) fields 1 \(field) v")
                model[field] = time
            }
            model = model.filter { $0.value > slot.now.milliseconds }
            #expect(slot.run("hlen k") == ":\(model.count)")
            #expect(slot.run("hpexpiretime k fields 1 \(field)") == "*1 :\(model[field].map { $0 == .max ? -1 : Int($0) } ?? -2)")
        }
        for field in model.keys.sorted() where model[field] == .max { slot.run("hdel k \(field)") }
        slot.now = Timestamp(milliseconds: slot.now.milliseconds + 10_000)
        while try sweep(slot, countMax: 100) ?? 0 > 0 {}
        #expect(slot.entries.isEmpty, "neither a page nor garbage is left")
    }

    @Test(arguments: [(0, 10), (0, 120), (300, 30)])
    func garbledEntries_areErrorsAtWorst(length: Int, count: Int) throws {
        let (slot, start) = (OneSlot(), String(repeating: "x", count: length))
        for number in 0..<count { slot.run("hsetex k px \(1 + number) fields 1 \(start)\(number) v") }
        slot.now = Timestamp(milliseconds: slot.now.milliseconds + 3)
        let (sound, names) = (slot.entries, slot.entries.keys.sorted { $0.lexicographicallyPrecedes($1) })
        var refused = 0
        for _ in 0..<300 {
            slot.entries = sound
            let name = names[slot.draw(2) == 0 ? 0 : slot.draw(names.count)]
            let old = try #require(sound[name]).content
            var bytes = old.bytes
            let place = slot.draw(bytes.count)
            bytes[place] = [0, 255, bytes[place] &+ 1, UInt8(slot.draw(256))][slot.draw(4)]
            if slot.draw(8) == 0 { bytes.removeSubrange(place...) }
            slot.entries[name] = Entry(
                old.isCollection ? .collection(bytes) : .plain(bytes), version: .zero, timestamp: slot.now, expiry: nil)
            let list = "fields 1 \(start)\(slot.draw(count))"
            for line in ["hlen k", "hrandfield k -3", "hgetall k", "httl k \(list)", "dump k"] { slot.run(line) }
            if try sweep(slot, countMax: 2) == nil { refused += 1 }
            for line in ["hexpire k 9 \(list)", "hpersist k \(list)", "hgetdel k \(list)"] { slot.run(line) }
        }
        #expect(refused > 0)
    }
}
