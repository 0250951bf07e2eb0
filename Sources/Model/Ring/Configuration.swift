/// Who holds a shard, as a majority of the previous configuration's members decided it: a fact.
package struct Configuration: Hashable, Sendable {
    /// The most members that a configuration may have.
    package static let membersMax = 9

    package let epoch: Epoch
    /// Who holds the slot, the primary first. Not empty, each node once.
    package let members: [Member]
    /// The position of the earlier epochs with which this one begins: all before it belongs to the slot
    /// for ever, all beyond it never happened.
    package let base: Version
    private let details: Details

    /// In one box, so that copying a configuration retains little.
    private indirect enum Details: Hashable {
        case all(Repair?, SlotSet, Epoch, Reshaping?)
    }

    /// How it came about without a majority of the members before; nil: as always.
    package var repair: Repair? {
        switch details {
        case .all(let repair, _, _, _): repair
        }
    }
    /// The shard's slots. Not empty.
    package var slots: SlotSet {
        switch details {
        case .all(_, let slots, _, _): slots
        }
    }
    /// The epoch of the split or merge that gave the shard its slots; 0 if it was founded with them.
    package var shapeEpoch: Epoch {
        switch details {
        case .all(_, _, let epoch, _): epoch
        }
    }
    package var reshaping: Reshaping? {
        switch details {
        case .all(_, _, _, let reshaping): reshaping
        }
    }

    package init(
        epoch: Epoch, members: [Member], base: Version, repair: Repair? = nil, slots: SlotSet, shapeEpoch: Epoch = 0,
        reshaping: Reshaping? = nil
    ) {
        self.epoch = epoch
        self.members = members
        self.base = base
        details = .all(repair, slots, shapeEpoch, reshaping)
    }

    /// A later configuration of the same shard.
    package func successor(
        epoch next: Epoch? = nil, members: [Member], base: Version, repair: Repair? = nil, reshaping: Reshaping? = nil
    ) -> Configuration {
        Configuration(
            epoch: next ?? epoch + 1, members: members, base: base, repair: repair, slots: slots, shapeEpoch: shapeEpoch,
            reshaping: reshaping)
    }

    /// The epoch that it follows.
    package var predecessor: Epoch { repair?.after ?? parts.first?.epoch ?? (epoch == 0 ? 0 : epoch - 1) }

    package var primary: Member { members[0] }

    /// How many members make a majority.
    package var majority: Int { members.count / 2 + 1 }
}
