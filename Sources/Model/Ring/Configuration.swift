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
    private let extras: Extras

    /// Most configurations have none of these, and take no room for them.
    private indirect enum Extras: Hashable {
        case none
        case some(Repair?, SlotSet?, Epoch, Reshaping?)
    }

    /// How it came about without a majority of the members before; nil: as always.
    package var repair: Repair? { if case .some(let repair, _, _, _) = extras { repair } else { nil } }
    /// The shard's slots. Nil if it was founded with one slot, which the `ShardID` names.
    package var slots: SlotSet? { if case .some(_, let slots, _, _) = extras { slots } else { nil } }
    /// The epoch of the split or merge that gave the shard its slots; 0 if it was founded with them.
    package var shapeEpoch: Epoch { if case .some(_, _, let epoch, _) = extras { epoch } else { 0 } }
    package var reshaping: Reshaping? { if case .some(_, _, _, let reshaping) = extras { reshaping } else { nil } }

    package init(
        epoch: Epoch, members: [Member], base: Version, repair: Repair? = nil, slots: SlotSet? = nil, shapeEpoch: Epoch = 0,
        reshaping: Reshaping? = nil
    ) {
        self.epoch = epoch
        self.members = members
        self.base = base
        extras = repair == nil && slots == nil && reshaping == nil ? .none : .some(repair, slots, shapeEpoch, reshaping)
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
