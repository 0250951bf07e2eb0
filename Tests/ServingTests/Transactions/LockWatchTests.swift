import TorcBase
import TorcModel
import XCTest

@testable import TorcServing

final class LockWatchTests: XCTestCase {
    private var watch = LockWatch()
    private let slots = Array(Slot.all)

    /// One check, after which all slots but the home rest.
    private func check(home: Slot? = nil) -> SlotSet {
        let checked = watch.takeSlotsToCheck()
        for slot in checked {
            watch.notice(slot)
            if slot != home { watch.rest(slot) }
        }
        return checked
    }

    func test_allSlotsLocked_eachCheckHasTheHomeAndAShareOfTheOthers() {
        let home = slots[5_000]
        for slot in slots { watch.wake(slot) }
        XCTAssertEqual(check(home: home).count, Slot.count)
        var seen = SlotSet()
        for _ in 0..<Slot.count / LockWatch.restingPerCheck {
            for slot in slots { watch.notice(slot) }
            let checked = check(home: home)
            XCTAssertTrue(checked.contains(home))
            XCTAssertEqual(checked.count, LockWatch.restingPerCheck + 1)
            seen.formUnion(checked)
        }
        XCTAssertEqual(seen.count, Slot.count)
    }

    func test_fewRestingSlots_areAllInEveryCheck() {
        let locked = SlotSet([slots[0], slots[70], slots[Slot.count - 1]])
        for slot in locked { watch.notice(slot) }
        for _ in 0..<3 { XCTAssertEqual(check(), locked) }
    }

    func test_wokenSlots_areInTheNextCheck() {
        for slot in slots { watch.notice(slot) }
        _ = check()
        watch.wake(slots[9_000])
        XCTAssertTrue(check().contains(slots[9_000]))
        watch.wakeAll()
        XCTAssertEqual(check().count, Slot.count)
    }

    func test_slotThatIsNotNoticedAgain_isNoLongerWatched() {
        watch.notice(slots[1])
        _ = check()
        XCTAssertFalse(watch.isEmpty)
        for slot in watch.takeSlotsToCheck() { watch.rest(slot) }
        XCTAssertTrue(watch.isEmpty)
    }

    func test_renew_changesOnlyALockThatWasSeen_andOtherSlotsKeepTheirTimes() {
        let ids = (0..<3).map { SlotLock.ID(slot: slots[$0], version: Version(rawValue: 7)) }
        let later = Instant.zero + .seconds(1)
        for id in ids.prefix(2) { watch.set(id, heardAt: .zero) }
        for id in ids.suffix(2) { watch.renew(id, at: later) }
        XCTAssertEqual(ids.map { watch.takeTimes(in: $0.slot)[$0.version] }, [.zero, later, nil])
    }
}
