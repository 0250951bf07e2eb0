/// Small defects that the simulator must find: they prove its checks. Each breaks one rule that
/// docs/design/consistency.md relies on.
///
/// They are there in builds with `-D DEFECTS` only (debug builds, `scripts/test`, `scripts/simulate`). In all
/// others `Replicator.has` is a constant, and nothing of them is left in the program.
package enum Defect: String, CaseIterable, Sendable {
    // Writes
    case acknowledgeBeforeDurable = "acknowledge-before-durable"
    case commitOnOne = "commit-on-one"
    case answerBeforeCommitted = "answer-before-committed"
    case answerOneBeforeDurable = "answer-one-before-durable"
    case answerAllAtMajority = "answer-all-at-majority"
    case countLearners = "count-learners"
    case countEarlierConnections = "count-earlier-connections"
    case acceptGap = "accept-gap"
    case applyTwice = "apply-twice"
    case ignoreMarks = "ignore-marks"
    case forgetByEpochs = "forget-by-epochs"
    case applyHalfABatch = "apply-half-a-batch"
    case removeNewerValues = "remove-newer-values"
    case ignoreExpectations = "ignore-expectations"

    case fillShortMembers = "fill-short-members"

    // Patches
    case patchWithoutChecksum = "patch-without-checksum"
    case ignoreFailedPatches = "ignore-failed-patches"
    case copyWithoutPatches = "copy-without-patches"
    case repairWithoutPatches = "repair-without-patches"

    // Provisional responses
    case respondBeforeLeaderSync = "respond-before-leader-sync"
    case releaseBeforeMemberSync = "release-before-member-sync"
    case releaseInLargeGroups = "release-in-large-groups"
    case releaseInLaterEpochs = "release-in-later-epochs"

    // Shared entries
    case forgetSharedRequestIDs = "forget-shared-request-ids"
    case readPastOwnWrites = "read-past-own-writes"

    // Procedures
    case runOnTheTable = "run-on-the-table"
    case keepHalfAScript = "keep-half-a-script"
    case forgetLongReplies = "forget-long-replies"
    case forgetIdleProcedures = "forget-idle-procedures"
    case interruptUnasked = "interrupt-unasked"

    // Reads
    case readWithoutConfirmation = "read-without-confirmation"
    case confirmByAnybody = "confirm-by-anybody"
    case readUncommitted = "read-uncommitted"
    case readKeysApart = "read-keys-apart"
    case showWhatIsOlder = "show-what-is-older"
    case freshenUnconfirmed = "freshen-unconfirmed"
    case acceptDuringLease = "accept-during-lease"
    case leaseWithoutMargin = "lease-without-margin"
    case forgetLeases = "forget-leases"

    // Order
    case sendInAnyOrder = "send-in-any-order"
    case readWhenConfirmed = "read-when-confirmed"
    case readBeforeHeldWrites = "read-before-held-writes"
    case readUnderAnOlderEpoch = "read-under-an-older-epoch"

    // Cold entries
    case takeColdForMissing = "take-cold-for-missing"
    case passParkedRequests = "pass-parked-requests"
    case neverExpireCold = "never-expire-cold"
    case forgetLoadedExpiries = "forget-loaded-expiries"
    case abandonParkedRequests = "abandon-parked-requests"

    // Deciding
    case followWhileSealed = "follow-while-sealed"
    case sealSilently = "seal-silently"
    case promiseBeforeDurable = "promise-before-durable"
    case promiseLowerBallots = "promise-lower-ballots"
    case forgetPromises = "forget-promises"
    case ignoreAcceptedValues = "ignore-accepted-values"
    case lowestPositionAsBase = "lowest-position-as-base"
    case acceptWithoutTheBase = "accept-without-the-base"
    case decideByMinority = "decide-by-minority"
    case takeInLaggingLearners = "take-in-lagging-learners"
    case repairWithoutAll = "repair-without-all"

    // Finishing
    case completeWithoutTheBase = "complete-without-the-base"
    case keepBeyondTheBase = "keep-beyond-the-base"
    case declareBeforeDurable = "declare-before-durable"
    case goOnInTheEpoch = "go-on-in-the-epoch"
    case leadTwice = "lead-twice"
    case keepRequestIDsOfUndoneWrites = "keep-request-ids-of-undone-writes"
    case loseRequestIDs = "lose-request-ids"
    case forgetPendingRequests = "forget-pending-requests"
    case dropEarly = "drop-early"
    case dropWithoutComparing = "drop-without-comparing"

    // Copying
    case completeBeforeCopied = "complete-before-copied"
    case keepWhatThePrimaryLacks = "keep-what-the-primary-lacks"
    case copyWithoutRequestIDs = "copy-without-request-ids"
    case copyPastTheLog = "copy-past-the-log"
    case applyBeyondTheHeldEpoch = "apply-beyond-the-held-epoch"
    case resumeWithoutTheLog = "resume-without-the-log"
    case skipSlotsOfPartialCopies = "skip-slots-of-partial-copies"
    case compareWithoutDeletions = "compare-without-deletions"

    // Collections
    case replaceHeadsUnseen = "replace-heads-unseen"
    case expireHeadsAlone = "expire-heads-alone"
    case copyHeadsAlone = "copy-heads-alone"
    case forgetGarbageEarly = "forget-garbage-early"
    case readPiecesAsTheyCome = "read-pieces-as-they-come"
    case showPendingOnCopies = "show-pending-on-copies"
    case wakeByWritesOnly = "wake-by-writes-only"
    case leaveWaitersBehind = "leave-waiters-behind"
    case overtakeWaiters = "overtake-waiters"
    case waitBehindLaterRequests = "wait-behind-later-requests"

    // Sizes
    case countBelowZero = "count-below-zero"

    // Pacing
    case closeBesideReshaping = "close-beside-reshaping"

    // Flushes
    case overlookPendingFlushes = "overlook-pending-flushes"
    case replaceFlushedKeysUncounted = "replace-flushed-keys-uncounted"
    case overlookFlushesOfOtherSlots = "overlook-flushes-of-other-slots"
    case dropFlushMarkersEarly = "drop-flush-markers-early"

    // Async databases
    case answerWholeSlotsEarly = "answer-whole-slots-early"
    case writeEarlyWithoutBound = "write-early-without-bound"
    case readEarlyOutOfContact = "read-early-out-of-contact"

    // Eviction
    case evictNeighbors = "evict-neighbors"
    case evictPastPendingWrites = "evict-past-pending-writes"
    case evictFlushedKeys = "evict-flushed-keys"
    case evictHeadsAlone = "evict-heads-alone"

    // Founding
    case foundAlone = "found-alone"

    // Relayed links
    case neverRelay = "never-relay"
    case relayPastGaps = "relay-past-gaps"

    // Disks
    case trustOldDisks = "trust-old-disks"
    case letClonesIn = "let-clones-in"

    // Telling
    case leaveSilently = "leave-silently"
    case hideDecisions = "hide-decisions"

    // Stored locks
    case servePastLocks = "serve-past-locks"
    case unlockUnasked = "unlock-unasked"
    case forgetDecisions = "forget-decisions"

    // Cross-slot transactions
    case skipReadValidation = "skip-read-validation"
    case validateUnconfirmed = "validate-unconfirmed"
    case prepareUnreserved = "prepare-unreserved"
    case decideUnreserved = "decide-unreserved"
    case hideReservations = "hide-reservations"
    case commitOnMisses = "commit-on-misses"
    case listUnlocked = "list-unlocked"

    // Backups
    case ignoreCuts = "ignore-cuts"
    case readPastCutMarks = "read-past-cut-marks"
    case keepCutsSecret = "keep-cuts-secret"
    case keepCutNumbersSecret = "keep-cut-numbers-secret"
    case forgetCutsAtRestart = "forget-cuts-at-restart"
    case readShardsUnmarked = "read-shards-unmarked"
    case markAmidTransactions = "mark-amid-transactions"

    // The change feed
    case markFeedAmidLocks = "mark-feed-amid-locks"
    case feedAcrossHoles = "feed-across-holes"
    case endFeedAtOwnPosition = "end-feed-at-own-position"
    case continueBranches = "continue-branches"
    case overlookChosenCopies = "overlook-chosen-copies"
    case awaitUndonePositions = "await-undone-positions"
    case awaitFutureMarks = "await-future-marks"
    case keepFutureWrites = "keep-future-writes"
    case releaseUnstoredEntries = "release-unstored-entries"
    case trimFeedTail = "trim-feed-tail"
    case forgetFeedTail = "forget-feed-tail"
    case dropAtAnyBookmark = "drop-at-any-bookmark"
    case keepBookmarksSecret = "keep-bookmarks-secret"
    case keepLatePrepares = "keep-late-prepares"
    case dropLateEffects = "drop-late-effects"
    case passLeftOutEffects = "pass-left-out-effects"
    case mirrorOldSerials = "mirror-old-serials"
    case mirrorInAnyEpoch = "mirror-in-any-epoch"
    case readPastHolds = "read-past-holds"
    case showHeldCopies = "show-held-copies"
    case cutHeldShards = "cut-held-shards"
    case cutPastBatches = "cut-past-batches"
    case collectMirroredGarbage = "collect-mirrored-garbage"

    // Key locks
    case servePastKeyLocks = "serve-past-key-locks"
    case runPastKeyLocks = "run-past-key-locks"
    case shareKeyLocks = "share-key-locks"
    case forgetIntents = "forget-intents"
    case prepareAcrossCuts = "prepare-across-cuts"
    case markShardsUnlocked = "mark-shards-unlocked"
    // Parallel commit
    case prepareWhenRevoked = "prepare-when-revoked"
    case prepareInAnyEpoch = "prepare-in-any-epoch"
    case forgetVotesAtCommit = "forget-votes-at-commit"
    case forgetVotedLocks = "forget-voted-locks"
    case reshapePastVotes = "reshape-past-votes"
    case voteUnreserved = "vote-unreserved"
    case voteBeforeValidation = "vote-before-validation"
    // The order of a connection
    case passOpenRequests = "pass-open-requests"
    case trustScripts = "trust-scripts"
    case passOpenBundles = "pass-open-bundles"
    case writePastOpenReads = "write-past-open-reads"
    case passRequestsOfFormerShape = "pass-requests-of-former-shape"
    case answerReadsInAnyOrder = "answer-reads-in-any-order"
    case spanBeforeAnnouncedSplit = "span-before-announced-split"
    case resendAbandonedWrites = "resend-abandoned-writes"
    case runWithdrawnWrites = "run-withdrawn-writes"
    // Splits and merges
    case reshapeWithoutTheBase = "reshape-without-the-base"
    case reshapeWithoutRequestIDs = "reshape-without-request-ids"
    case reshapeWhileFlushing = "reshape-while-flushing"
    case reshapeWithoutCutMarks = "reshape-without-cut-marks"
    case retryPastTheAnchor = "retry-past-the-anchor"
    case resendTogetherAfterSplit = "resend-together-after-split"
    case uniteWithoutTheParts = "unite-without-the-parts"
    case thawEarly = "thaw-early"
    // Long commands
    case servePastLongCommands = "serve-past-long-commands"
    case passOwnLongCommands = "pass-own-long-commands"
    case selectPastLocks = "select-past-locks"
    case writeHeldKeys = "write-held-keys"
    case collectUnderHeldKeys = "collect-under-held-keys"
    case writePagesUnmarked = "write-pages-unmarked"
    case applyUndecidedEffects = "apply-undecided-effects"
    case showHalfAppliedEffects = "show-half-applied-effects"
    case forgetStagedRequests = "forget-staged-requests"

    // Settings of the ring
    case keepFoundSettings = "keep-found-settings"
    case changeSettingsBlindly = "change-settings-blindly"
    case changeUsersBlindly = "change-users-blindly"
    case joinWithoutUsers = "join-without-users"

    // Time
    case goByTheOwnClock = "go-by-the-own-clock"

    // Digests
    case digestWithoutDeletions = "digest-without-deletions"
    case skipTheScrub = "skip-the-scrub"
    case mendOverNewer = "mend-over-newer"

    // Counters
    case neverRenewEpochs = "never-renew-epochs"

    // Bugs that the simulator found. Each has a plan in Tests/Plans or a unit test.
    case deleteCopiedRequestIDs = "delete-copied-request-ids"
    case applyStaleDifferences = "apply-stale-differences"
    case inquireInDatabaseZero = "inquire-in-database-zero"
    case abandonAcceptedRepairs = "abandon-accepted-repairs"
    case keepCorruptRecentWrites = "keep-corrupt-recent-writes"

    // Checksums
    case computeFromCorruptEntries = "compute-from-corrupt-entries"
    case expireCorruptEntries = "expire-corrupt-entries"
    case abortCorruptLocks = "abort-corrupt-locks"
    case resumeLongCommandsAfterRepair = "resume-long-commands-after-repair"
    case supplyCorruptEntries = "supply-corrupt-entries"
    case reportRepairableDamage = "report-repairable-damage"

    // Publish and subscribe
    case confirmSubscriptionsEarly = "confirm-subscriptions-early"
    case forgetSubscriptions = "forget-subscriptions"

    // Caches at clients
    case keepCachesOverLostLinks = "keep-caches-over-lost-links"
    case keepCachesOverFailovers = "keep-caches-over-failovers"

    // Degraded nodes
    case ignoreDegradedNodes = "ignore-degraded-nodes"
    case judgeNodesAlone = "judge-nodes-alone"
    case degradeMajorities = "degrade-majorities"
    case skipProbation = "skip-probation"
    case delayDegradedTransfers = "delay-degraded-transfers"
    case leadWhileFull = "lead-while-full"
    case followWhileFull = "follow-while-full"
    case spareNeededMembers = "spare-needed-members"
    case refuseBeforeSparing = "refuse-before-sparing"
    case ignoreShrunkShards = "ignore-shrunk-shards"
    case replayAnyLogWhileFull = "replay-any-log-while-full"
    case compareForPendingWrites = "compare-for-pending-writes"

    // Gateways
    case confirmByGateways = "confirm-by-gateways"
    case rememberGateways = "remember-gateways"
    case neverResendInTunnels = "never-resend-in-tunnels"
    case publishBeforeGatewaysLink = "publish-before-gateways-link"
}
