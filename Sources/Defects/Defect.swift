/// Small defects that the simulator must find: they prove its checks. Each breaks one rule of the design.
/// `scripts/list-mutants` generates docs/reference/mutants.md from the comments below, so each case needs one line.
///
/// They are there in builds with `-D DEFECTS` only (debug builds, `scripts/test`, `scripts/simulate`). In all
/// others `Replicator.has` is a constant, and nothing of them is left in the program.
package enum Defect: String, CaseIterable, Sendable {
    // Writes
    /// A member treats log entries as durable, and acknowledges them, before they are synced.
    case acknowledgeBeforeDurable = "acknowledge-before-durable"
    /// The leader commits an entry as soon as one member has it.
    case commitOnOne = "commit-on-one"
    /// The leader answers a write at `quorum` once its own log is durable, before the commit.
    case answerBeforeCommitted = "answer-before-committed"
    /// The leader answers a write at `one` before it has synced it.
    case answerOneBeforeDurable = "answer-one-before-durable"
    /// The leader answers a write at `all` once a majority has it.
    case answerAllAtMajority = "answer-all-at-majority"
    /// The leader counts learners towards the majority of a commit.
    case countLearners = "count-learners"
    /// The leader still counts what a member reported on an earlier connection.
    case countEarlierConnections = "count-earlier-connections"
    /// A member accepts an append although it lacks the preceding entry.
    case acceptGap = "accept-gap"
    /// The leader runs a resent write although it remembers the request id.
    case applyTwice = "apply-twice"
    /// The leader runs a write whose id is at or below its client's high-water mark.
    case ignoreMarks = "ignore-marks"
    /// The leader judges by epochs instead of high-water marks whether a resent id may have been forgotten.
    case forgetByEpochs = "forget-by-epochs"
    /// A member applies only the first change of a log entry.
    case applyHalfABatch = "apply-half-a-batch"
    /// Expiry removes a key although a write to it is pending.
    case removeNewerValues = "remove-newer-values"
    /// The leader ignores the preconditions of conditional writes.
    case ignoreExpectations = "ignore-expectations"

    /// The leader accepts new data although a member is out of space.
    case fillShortMembers = "fill-short-members"

    // Patches
    /// A member keeps the result of a patch that does not have the leader's checksum.
    case patchWithoutChecksum = "patch-without-checksum"
    /// A complete copy in which a patch fails is not marked corrupt.
    case ignoreFailedPatches = "ignore-failed-patches"
    /// A copy in progress skips the patches for keys that it has passed.
    case copyWithoutPatches = "copy-without-patches"
    /// A repair ignores recent log entries that have patches.
    case repairWithoutPatches = "repair-without-patches"

    // Provisional responses
    /// The leader sends a provisional response before its own sync.
    case respondBeforeLeaderSync = "respond-before-leader-sync"
    /// A member releases a provisional response before its own sync.
    case releaseBeforeMemberSync = "release-before-member-sync"
    /// Provisional responses are used in shards of more than three members.
    case releaseInLargeGroups = "release-in-large-groups"
    /// A member releases a provisional response after the entry's epoch has ended.
    case releaseInLaterEpochs = "release-in-later-epochs"

    // Shared entries
    /// A shared entry records only the request id of its last write.
    case forgetSharedRequestIDs = "forget-shared-request-ids"
    /// Two SETs of one key share an entry although their clients are told its version.
    case shareVersionsOfOneKey = "share-versions-of-one-key"
    /// A read overtakes the writes that its node has batched for its own shards.
    case readPastOwnWrites = "read-past-own-writes"

    // Procedures
    /// A procedure does not see the pending writes.
    case runOnTheTable = "run-on-the-table"
    /// The writes of an aborted script are not rolled back.
    case keepHalfAScript = "keep-half-a-script"
    /// A long reply is not replicated with the procedure's effects.
    case forgetLongReplies = "forget-long-replies"
    /// A writing procedure that changes nothing is answered without a log entry.
    case forgetIdleProcedures = "forget-idle-procedures"
    /// After losing the leader, the coordinator reports that a procedure did not run, without an inquiry.
    case interruptUnasked = "interrupt-unasked"

    // Reads
    /// The leader answers a read before a majority has confirmed that it still leads.
    case readWithoutConfirmation = "read-without-confirmation"
    /// A forwarded read counts as a confirmation even if its sender is no member.
    case confirmByAnybody = "confirm-by-anybody"
    /// A read does not wait for the pending writes that it shows.
    case readUncommitted = "read-uncommitted"
    /// A read of several keys shows pending writes for all but the first.
    case readKeysApart = "read-keys-apart"
    /// The coordinator accepts an answer at `one` that is older than what its client has seen.
    case showWhatIsOlder = "show-what-is-older"
    /// A leader tells a read replica that it is fresh without a majority's confirmation.
    case freshenUnconfirmed = "freshen-unconfirmed"
    /// A member accepts a successor while its lease for the leader runs.
    case acceptDuringLease = "accept-during-lease"
    /// The leader counts on a lease for its full time, with no margin for clock rates.
    case leaseWithoutMargin = "lease-without-margin"
    /// A restarted node accepts a successor at once, although it may have granted a lease before.
    case forgetLeases = "forget-leases"

    // Order
    /// The coordinator lets requests pass stalled ones, and resends them in reverse order.
    case sendInAnyOrder = "send-in-any-order"
    /// A read takes its value when it is confirmed instead of when it arrives.
    case readWhenConfirmed = "read-when-confirmed"
    /// A request overtakes those of its coordinator that the leader holds.
    case readBeforeHeldWrites = "read-before-held-writes"
    /// The leader serves reads and resent writes that name an earlier epoch, instead of redirecting them.
    case readUnderAnOlderEpoch = "read-under-an-older-epoch"

    // Cold entries
    /// An attempt that has missed a cold key counts, as if the key did not exist.
    case takeColdForMissing = "take-cold-for-missing"
    /// A request overtakes a parked one of its connection.
    case passParkedRequests = "pass-parked-requests"
    /// The leader does not load cold records that have expired, so they are never removed.
    case neverExpireCold = "never-expire-cold"
    /// A slot's soonest expiry is not recomputed when the slot has been loaded.
    case forgetLoadedExpiries = "forget-loaded-expiries"
    /// A node that has loaded its data leaves the cold path while requests are still parked.
    case abandonParkedRequests = "abandon-parked-requests"

    // Deciding
    /// A sealed member goes on following the leader in the old epoch.
    case followWhileSealed = "follow-while-sealed"
    /// A member does not tell the leader that it has sealed.
    case sealSilently = "seal-silently"
    /// A member sends its Paxos votes before they are synced.
    case promiseBeforeDurable = "promise-before-durable"
    /// A member does not reject ballots below the one that it has promised.
    case promiseLowerBallots = "promise-lower-ballots"
    /// A restarted member forgets its promises and acceptances.
    case forgetPromises = "forget-promises"
    /// A proposer ignores the accepted values that the promises report.
    case ignoreAcceptedValues = "ignore-accepted-values"
    /// A proposer takes the lowest position among the promises as the base.
    case lowestPositionAsBase = "lowest-position-as-base"
    /// A member accepts a configuration although it lacks the log up to its base.
    case acceptWithoutTheBase = "accept-without-the-base"
    /// One vote less than a majority decides a configuration.
    case decideByMinority = "decide-by-minority"
    /// A planned change is proposed before the next members have the whole log.
    case takeInLaggingLearners = "take-in-lagging-learners"
    /// A forced reconfiguration does not wait for all remaining members.
    case repairWithoutAll = "repair-without-all"

    // Finishing
    /// A member that lacks entries up to the base declares itself complete.
    case completeWithoutTheBase = "complete-without-the-base"
    /// A member keeps its entries beyond the base when it enters an epoch.
    case keepBeyondTheBase = "keep-beyond-the-base"
    /// A member declares itself complete before that is durable.
    case declareBeforeDurable = "declare-before-durable"
    /// A restarted leader goes on leading in its old epoch.
    case goOnInTheEpoch = "go-on-in-the-epoch"
    /// A node leads an epoch that it may have led before its restart.
    case leadTwice = "lead-twice"
    /// A member keeps the request ids of the entries that it truncates.
    case keepRequestIDsOfUndoneWrites = "keep-request-ids-of-undone-writes"
    /// A member forgets its request ids when it enters an epoch.
    case loseRequestIDs = "lose-request-ids"
    /// A member does not record the request ids of its pending entries when it enters an epoch.
    case forgetPendingRequests = "forget-pending-requests"
    /// A node that is no target drops its copy without the leader's permission.
    case dropEarly = "drop-early"
    /// The leader lets a surplus copy go without comparing digests.
    case dropWithoutComparing = "drop-without-comparing"

    // Copying
    /// A copy counts as whole from the moment at which it begins.
    case completeBeforeCopied = "complete-before-copied"
    /// A comparison keeps all records that the source lacks.
    case keepWhatThePrimaryLacks = "keep-what-the-primary-lacks"
    /// A new copy does not get the shard's request ids.
    case copyWithoutRequestIDs = "copy-without-request-ids"
    /// A copy in progress does not apply the log to the keys that it has passed.
    case copyPastTheLog = "copy-past-the-log"
    /// A copy that applies log of a later epoch is still recorded under the earlier one.
    case applyBeyondTheHeldEpoch = "apply-beyond-the-held-epoch"
    /// A comparison resumes at its cursor without the log since its last chunk.
    case resumeWithoutTheLog = "resume-without-the-log"
    /// A comparison skips slots by the tallies of a partial or corrupt copy.
    case skipSlotsOfPartialCopies = "skip-slots-of-partial-copies"
    /// A comparison keeps the records that the source has told it to drop.
    case compareWithoutDeletions = "compare-without-deletions"

    // Collections
    /// A plain SET replaces a collection's head without marking its pages as garbage.
    case replaceHeadsUnseen = "replace-heads-unseen"
    /// Expiry removes a collection's head without marking its pages as garbage.
    case expireHeadsAlone = "expire-heads-alone"
    /// COPY gives the new key the pages of the old one.
    case copyHeadsAlone = "copy-heads-alone"
    /// A garbage marker is removed before the last of its pages.
    case forgetGarbageEarly = "forget-garbage-early"
    /// The pieces of a long reply come from the current pages instead of a snapshot.
    case readPiecesAsTheyCome = "read-pieces-as-they-come"
    /// A command that reads a copy at `one` sees uncommitted writes.
    case showPendingOnCopies = "show-pending-on-copies"
    /// The leader does not try a blocked client's command when the client is registered.
    case wakeByWritesOnly = "wake-by-writes-only"
    /// The coordinator does not register its blocked clients again after a new epoch or link.
    case leaveWaitersBehind = "leave-waiters-behind"
    /// Commands on a key do not wait for the blocked clients that have been woken for it.
    case overtakeWaiters = "overtake-waiters"
    /// A new leader serves before the blocked clients have been queued there.
    case skipRollCall = "skip-roll-call"
    /// Groups of transactions on hot keys break up as soon as any others do.
    case splitContendedGroups = "split-contended-groups"
    /// Transactions that wait for a stuck prepared lock keep each other from timing out.
    case waitBehindStuckLocks = "wait-behind-stuck-locks"
    /// Progress of later requests keeps an older one from timing out.
    case waitBehindLaterRequests = "wait-behind-later-requests"

    // Sizes
    /// A shard's count that has dropped below zero wraps around instead of reading as zero.
    case countBelowZero = "count-below-zero"

    // Pacing
    /// Planned changes ignore the limit on closed shards, which splits and merges count towards.
    case closeBesideReshaping = "close-beside-reshaping"

    // Flushes
    /// The leader ignores a flush marker that is not committed yet.
    case overlookPendingFlushes = "overlook-pending-flushes"
    /// A write that replaces a hidden key does not update the flush marker's counts.
    case replaceFlushedKeysUncounted = "replace-flushed-keys-uncounted"
    /// Effects that change several databases do not update the flush markers of all of them.
    case overlookFlushesOfOtherSlots = "overlook-flushes-of-other-slots"
    /// A flush marker is deleted before the walk over its keys has ended.
    case dropFlushMarkersEarly = "drop-flush-markers-early"

    // Async databases
    /// The leader answers early for every key in the slot of an async database.
    case answerWholeSlotsEarly = "answer-whole-slots-early"
    /// The leader answers async writes early, however far the commits lag.
    case writeEarlyWithoutBound = "write-early-without-bound"
    /// The leader answers async reads early although no majority has confirmed it lately.
    case readEarlyOutOfContact = "read-early-out-of-contact"

    // Eviction
    /// Eviction picks keys of another database in the same slot.
    case evictNeighbors = "evict-neighbors"
    /// Eviction picks keys that have a pending write.
    case evictPastPendingWrites = "evict-past-pending-writes"
    /// Eviction picks keys that a flush hides.
    case evictFlushedKeys = "evict-flushed-keys"
    /// Eviction removes a collection's head without marking its pages as garbage.
    case evictHeadsAlone = "evict-heads-alone"

    // Founding
    /// The founder of a ring from a list is the only member of epoch 1.
    case foundAlone = "found-alone"

    // Relayed links
    /// A node offers no relayed link to a silent peer.
    case neverRelay = "never-relay"
    /// A relayed link goes on after it has lost a segment.
    case relayPastGaps = "relay-past-gaps"

    // Disks
    /// A restarted node ignores peers that know a later state of its disk.
    case trustOldDisks = "trust-old-disks"
    /// A second process with the disk of a running node is accepted.
    case letClonesIn = "let-clones-in"

    // Telling
    /// A node leaves the ring without a farewell.
    case leaveSilently = "leave-silently"
    /// STATUS does not say that a shard waits for a new epoch.
    case hideDecisions = "hide-decisions"

    // Stored locks
    /// A locked slot serves ordinary requests.
    case servePastLocks = "serve-past-locks"

    // Cross-slot transactions
    /// A slot that was only read passes validation without its reservation.
    case skipReadValidation = "skip-read-validation"
    /// Validation neither confirms the leader nor waits for its pending writes.
    case validateUnconfirmed = "validate-unconfirmed"
    /// A speculative run counts although it has read unfetched keys as missing.
    case commitOnMisses = "commit-on-misses"
    /// A span lists its keys without locking them.
    case listUnlocked = "list-unlocked"

    // Backups
    /// A transaction is not ordered after the cuts that its leaders know.
    case ignoreCuts = "ignore-cuts"
    /// A backup reads the table of a marked shard that has no snapshot.
    case readPastCutMarks = "read-past-cut-marks"
    /// A node does not tell its peers of an open cut.
    case keepCutsSecret = "keep-cuts-secret"
    /// A node does not tell its peers when its highest cut number rises.
    case keepCutNumbersSecret = "keep-cut-numbers-secret"
    /// A node does not count its own start as a cut.
    case forgetCutsAtRestart = "forget-cuts-at-restart"
    /// A backup reads a shard without marking it first.
    case readShardsUnmarked = "read-shards-unmarked"

    // The change feed
    /// A shard is marked for followers while it has a prepared transaction or staged effects.
    case markFeedAmidLocks = "mark-feed-amid-locks"
    /// A node serves entries that do not directly follow the follower's position.
    case feedAcrossHoles = "feed-across-holes"
    /// A junction ends a log at the node's own position instead of the decided end.
    case endFeedAtOwnPosition = "end-feed-at-own-position"
    /// A new epoch continues the old branch of a lineage.
    case continueBranches = "continue-branches"
    /// A lineage goes on after REPAIR has chosen a copy.
    case overlookChosenCopies = "overlook-chosen-copies"
    /// A leader lets a follower wait for a position beyond its log, instead of calling it lost.
    case awaitUndonePositions = "await-undone-positions"
    /// A restarted leader waits for the clock to pass its stored mark, instead of going on from it.
    case awaitFutureMarks = "await-future-marks"
    /// A follower does not lower the time of its latest write after the ring's clock was set back.
    case keepFutureWrites = "keep-future-writes"
    /// A node trims entries from its stored log that a follower has not stored.
    case releaseUnstoredEntries = "release-unstored-entries"
    /// A node leaves no committed entries for followers in its stored log.
    case trimFeedTail = "trim-feed-tail"
    /// A restarted node does not fill the feed's backlog from its stored logs.
    case forgetFeedTail = "forget-feed-tail"
    /// A burst is dropped once any one follower's bookmark is past it.
    case dropAtAnyBookmark = "drop-at-any-bookmark"
    /// A node does not pass followers' bookmarks on.
    case keepBookmarksSecret = "keep-bookmarks-secret"
    /// A restore between points keeps a transaction that has a prepare after the cut.
    case keepLatePrepares = "keep-late-prepares"
    /// The feed names a long command by the lowest lock that an entry changes, so a restore can divide its effects.
    case followLowestLock = "follow-lowest-lock"
    /// A restore between points drops a kept transaction's effects that lie after the cut.
    case dropLateEffects = "drop-late-effects"
    /// A restore between points goes on in a log after the effects of a transaction that it leaves out.
    case passLeftOutEffects = "pass-left-out-effects"
    /// A standby's leader accepts changes with a lower serial than it has seen.
    case mirrorOldSerials = "mirror-old-serials"
    /// A standby's leader accepts changes that name another epoch.
    case mirrorInAnyEpoch = "mirror-in-any-epoch"
    /// The leader of a standby's held shard answers reads.
    case readPastHolds = "read-past-holds"
    /// A held copy of a standby answers reads at `one`.
    case showHeldCopies = "show-held-copies"
    /// A backup of a standby locks and marks a shard that is held.
    case cutHeldShards = "cut-held-shards"
    /// A write of a standby's batch does not end a backup's lock.
    case cutPastBatches = "cut-past-batches"
    /// A standby collects the pages of expired reservations before its promotion.
    case collectMirroredGarbage = "collect-mirrored-garbage"

    // Key locks
    /// A plain request does not wait for a locked key.
    case servePastKeyLocks = "serve-past-key-locks"
    /// A procedure does not wait for a locked key.
    case runPastKeyLocks = "run-past-key-locks"
    /// A writing transaction takes shared locks.
    case shareKeyLocks = "share-key-locks"
    /// Transactions pass a shard's cut mark in any order.
    case prepareAcrossCuts = "prepare-across-cuts"
    /// A backup opens its cut without locking all shards.
    case markShardsUnlocked = "mark-shards-unlocked"
    // Parallel commit
    /// A shard prepares a part that was refused, aborted or reported absent.
    case prepareWhenRevoked = "prepare-when-revoked"
    /// A shard prepares a part that names another epoch.
    case prepareInAnyEpoch = "prepare-in-any-epoch"
    /// A shard deletes its vote at the commit, while others may still be prepared.
    case forgetVotesAtCommit = "forget-votes-at-commit"
    /// A new leader does not lock the keys of prepared votes.
    case forgetVotedLocks = "forget-voted-locks"
    /// A shard splits while it has a prepared vote.
    case reshapePastVotes = "reshape-past-votes"
    /// A shard votes for computed effects although it has lost their reservations.
    case voteUnreserved = "vote-unreserved"
    /// A part of a parallel commit locks its keys in only one of its slots.
    case lockFirstSlotOnly = "lock-first-slot-only"
    /// A part of a parallel commit runs although a key under WATCH has changed.
    case ignoreWatchesOfParts = "ignore-watches-of-parts"
    /// A new leader discards the staged effects of a prepared vote.
    case discardVotedPieces = "discard-voted-pieces"
    /// The vote under a client's request id is sent together with the others.
    case sendNamedVoteEarly = "send-named-vote-early"
    /// The coordinator sends prepares before the shards that were only read are validated.
    case voteBeforeValidation = "vote-before-validation"
    // The order of a connection
    /// In strict order, a request passes open ones of other slots.
    case passOpenRequests = "pass-open-requests"
    /// In strict order, a script is trusted to keep to the slot of its keys.
    case trustScripts = "trust-scripts"
    /// A connection sends further requests while its bundle is open.
    case passOpenBundles = "pass-open-bundles"
    /// A connection sends a write while an earlier read is open.
    case writePastOpenReads = "write-past-open-reads"
    /// After a split, a merge or a change of order, requests pass those that are open.
    case passRequestsOfFormerShape = "pass-requests-of-former-shape"
    /// The coordinator answers a read before the request ahead of it has ended.
    case answerReadsInAnyOrder = "answer-reads-in-any-order"
    /// A node starts a transaction across shards before its connections know of the split.
    case spanBeforeAnnouncedSplit = "span-before-announced-split"
    /// The coordinator goes on sending the writes of a client that has given up.
    case resendAbandonedWrites = "resend-abandoned-writes"
    /// The leader runs late requests without asking for their coordinator's withdrawals.
    case runWithdrawnWrites = "run-withdrawn-writes"
    /// A write whose refusal was lost is resent and runs, although a later write of its connection has run.
    case runOvertakenWrites = "run-overtaken-writes"
    // Splits and merges
    /// A lagging member's copy of a new shard claims to be at the base.
    case reshapeWithoutTheBase = "reshape-without-the-base"
    /// New shards do not inherit the request ids of the old ones.
    case reshapeWithoutRequestIDs = "reshape-without-request-ids"
    /// A shard splits or merges while it has a flush marker of database 0.
    case reshapeWhileFlushing = "reshape-while-flushing"
    /// New shards do not inherit the highest cut mark.
    case reshapeWithoutCutMarks = "reshape-without-cut-marks"
    /// A write with a client's request id becomes a cross-slot transaction without going to its anchor first.
    case retryPastTheAnchor = "retry-past-the-anchor"
    /// After the ring's only shard has split, a connection's open requests are resent together.
    case resendTogetherAfterSplit = "resend-together-after-split"
    /// A member accepts a union although it lacks some of the parts.
    case uniteWithoutTheParts = "unite-without-the-parts"
    /// A donor serves again before the receiver's epoch has ended.
    case thawEarly = "thaw-early"
    /// Of the invitations to a shard that it does not know yet, a node keeps the last to arrive instead of the latest.
    case keepLastInvitation = "keep-last-invitation"
    // Long commands
    /// A plain write runs on data that a long command has locked.
    case servePastLongCommands = "serve-past-long-commands"
    /// A request overtakes the waiting and long commands of its own connection.
    case passOwnLongCommands = "pass-own-long-commands"
    /// A procedure enters a database that a long command has locked.
    case selectPastLocks = "select-past-locks"
    /// A write changes a key that a long command holds.
    case writeHeldKeys = "write-held-keys"
    /// Background work runs in the slot of a key that a long command holds.
    case collectUnderHeldKeys = "collect-under-held-keys"
    /// A long command writes new pages ahead without marking them as garbage.
    case writePagesUnmarked = "write-pages-unmarked"
    /// The staged effects of a long command that is gone are applied without a decision.
    case applyUndecidedEffects = "apply-undecided-effects"
    /// A copy answers reads at `one` while staged effects are half applied.
    case showHalfAppliedEffects = "show-half-applied-effects"
    /// The decision of a long command does not carry its request id.
    case forgetStagedRequests = "forget-staged-requests"

    // Settings of the ring
    /// A node that finds newer settings in the ring's history does not tell its peers.
    case keepFoundSettings = "keep-found-settings"
    /// The ring's settings are written without a compare-and-set.
    case changeSettingsBlindly = "change-settings-blindly"
    /// The ring's users are written without a compare-and-set.
    case changeUsersBlindly = "change-users-blindly"
    /// A node does not send the ring's users on a new link.
    case joinWithoutUsers = "join-without-users"

    // Time
    /// A node uses its own clock instead of the ring's time.
    case goByTheOwnClock = "go-by-the-own-clock"

    // Digests
    /// A write does not subtract the old record from the slot's tally.
    case digestWithoutDeletions = "digest-without-deletions"
    /// A node never scrubs its tables.
    case skipTheScrub = "skip-the-scrub"
    /// A repair overwrites writes that are newer than the source's chunk.
    case mendOverNewer = "mend-over-newer"

    // Counters
    /// The leader does not renew an epoch whose sequence numbers are running out.
    case neverRenewEpochs = "never-renew-epochs"

    // Bugs that the simulator found. Each has a plan in Tests/Plans or a unit test.
    /// The old shards' stored request ids are deleted after a copy has stored its own, which go with them.
    case deleteCopiedRequestIDs = "delete-copied-request-ids"
    /// A comparison applies the source's answer although the table has changed since the question.
    case applyStaleDifferences = "apply-stale-differences"
    /// An inquiry names database 0 instead of its procedure's database.
    case inquireInDatabaseZero = "inquire-in-database-zero"
    /// A member that has accepted a forced reconfiguration gives it up once the operator's order has lapsed.
    case abandonAcceptedRepairs = "abandon-accepted-repairs"
    /// A repair keeps the local record of a recently written key, instead of the value in its log.
    case keepCorruptRecentWrites = "keep-corrupt-recent-writes"

    // Checksums
    /// The leader computes writes from records without verifying their checksums.
    case computeFromCorruptEntries = "compute-from-corrupt-entries"
    /// Expiry removes a key without verifying its checksum.
    case expireCorruptEntries = "expire-corrupt-entries"
    /// A corrupt lock is aborted instead of being repaired.
    case abortCorruptLocks = "abort-corrupt-locks"
    /// A part that runs in slices locks no key meanwhile.
    case runLongPartsUnlocked = "run-long-parts-unlocked"
    /// A long command goes on after its copy was found corrupt and repaired.
    case resumeLongCommandsAfterRepair = "resume-long-commands-after-repair"
    /// The source of a repair sends records without verifying their checksums.
    case supplyCorruptEntries = "supply-corrupt-entries"
    /// A read reports a malformed collection to its client instead of waiting for the repair.
    case reportRepairableDamage = "report-repairable-damage"

    // Publish and subscribe
    /// SUBSCRIBE is confirmed before the other nodes have the subscription.
    case confirmSubscriptionsEarly = "confirm-subscriptions-early"
    /// A node does not send its subscriptions on a new link.
    case forgetSubscriptions = "forget-subscriptions"

    // Caches at clients
    /// A lost link does not make tracking clients drop their caches.
    case keepCachesOverLostLinks = "keep-caches-over-lost-links"
    /// A change of leader does not make tracking clients drop their caches.
    case keepCachesOverFailovers = "keep-caches-over-failovers"

    // Degraded nodes
    /// Verdicts on degraded nodes do not affect who leads.
    case ignoreDegradedNodes = "ignore-degraded-nodes"
    /// A peer's round trips are judged without comparing them with those of the others.
    case judgeNodesAlone = "judge-nodes-alone"
    /// Leadership is steered away from degraded nodes even if the others are no majority.
    case degradeMajorities = "degrade-majorities"
    /// A node that was degraded or silent may lead again at once.
    case skipProbation = "skip-probation"
    /// A degraded leader does not compare digests at once, which delays its transfer.
    case delayDegradedTransfers = "delay-degraded-transfers"
    /// A leader that is out of space counts itself as having space.
    case leadWhileFull = "lead-while-full"
    /// An excused member goes on taking entries.
    case followWhileFull = "follow-while-full"
    /// A full member is excused although the healthy members are no majority.
    case spareNeededMembers = "spare-needed-members"
    /// New data is refused at once, without waiting for a healthy majority to catch up.
    case refuseBeforeSparing = "refuse-before-sparing"
    /// A full member stays out of a shard that has become smaller than its copy.
    case ignoreShrunkShards = "ignore-shrunk-shards"
    /// A full member catches up from the log, however much of it is missing.
    case replayAnyLogWhileFull = "replay-any-log-while-full"
    /// Pending entries count towards the lag at which a full member compares its table.
    case compareForPendingWrites = "compare-for-pending-writes"

    // Gateways
    /// A gateway's request counts as the confirmation of a read.
    case confirmByGateways = "confirm-by-gateways"
    /// A node keeps its state for a gateway whose link has closed.
    case rememberGateways = "remember-gateways"
    /// A tunnel does not resend its unacknowledged segments through another node.
    case neverResendInTunnels = "never-resend-in-tunnels"
    /// A starting node lets its clients publish before the gateways have linked to it.
    case publishBeforeGatewaysLink = "publish-before-gateways-link"
}
