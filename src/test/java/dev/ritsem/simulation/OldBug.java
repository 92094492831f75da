package dev.ritsem.simulation;

import dev.ritsem.broker.metadata.quorum.QuorumSimulationTest;
import dev.ritsem.node.internal.cluster.FormationSimulationTest;
import dev.ritsem.node.internal.takeover.TakeoverSimulationTest;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The data-loss bugs that Ritsem has had, each as the edits that put it back into the product. Some
 * also remove checks that were added later and would hide the bug.
 */
enum OldBug {
  /** A log that has lost its end after a clean stop leads, unless its replica can be idle. */
  SHORT_LOG_AFTER_CLEAN_STOP(
      scenario ->
          !canBeIdle(scenario)
              && has(scenario, Fault.CLEAN_STOP, Fault.OUTAGE)
              && hasDamage(scenario),
      Symptoms.LOST_RECORDS,
      Edits.shortLogIgnoredIf("state.cleanShutdown()"),
      new SourceEdit(
          "broker.log.directory.LogDirectory",
          "cleanShutdown && !closedLogs.haveChanged() && !checkpoints.hasLostAny()",
          "cleanShutdown"),
      Edits.FOLLOWERS_TRUNCATE),

  /** After a crash of all replicas the last one to register leads, whatever its log contains. */
  SHORT_LOG_AFTER_CRASH(
      scenario -> has(scenario, Fault.OUTAGE),
      Symptoms.LOST_RECORDS,
      new SourceEdit(
          "broker.metadata.topic.NextPartitionRegistration",
          "if (replicas.size() > 1) { becomeCandidate(broker); }",
          "if (replicas.size() > 1) { becomeCandidate(broker); } if (comparing && !before.recovery().comparing() && loss != RecordLoss.ALL) { choose(broker); }"),
      Edits.shortLogIgnoredIf("!state.cleanShutdown()"),
      Edits.FOLLOWERS_TRUNCATE),

  /** The objects of a topic are deleted although it can be undeleted. */
  UNDELETE_AFTER_SWEEP(
      ClusterScenario::tiered,
      Symptoms.LOST_RECORDS,
      new SourceEdit(
          "broker.tier.TieredStorage",
          "DeletedTopicsImage.findUnpurged(parts.images().current(), one.partition().id().topicId())",
          "TopicsImage.of(parts.images().current()).find(one.partition().id().topicId())")),
  /** A marker for a deleted partition is dropped. */
  UNDELETE_WITHOUT_MARKER(
      scenario -> true,
      "a transaction has no marker|TransactionsEndAsAcknowledged",
      new SourceEdit(
          "broker.server.transaction.MarkerCore", "toRecord(one, partition).isPresent()", "false")),
  /** A group's offsets are removed with the deletion. */
  UNDELETE_WITHOUT_OFFSETS(
      scenario -> true,
      "CommittedOffsetsStay",
      new SourceEdit(
          "broker.coordinator.group.offset.OffsetExpiry",
          "output.append(SavedOffsets.saving(offsets.groupId(), committed, noted.topicId()));",
          "")),
  /** A broker that was down during the deletion takes the topic's files for strays. */
  UNDELETE_OF_STRAYS(
      scenario -> has(scenario, Fault.OUTAGE, Fault.KILL),
      Symptoms.LOST_RECORDS,
      new SourceEdit(
          "broker.replication.hosting.ReplicaAssigner",
          "trash.foundOfDeleted(before, image).forEach(this::deleted);",
          "")),
  /** A mirror does not tell its source which leader epoch its last batch has. */
  LINK_IGNORES_DIVERGENCE(
      scenario -> true,
      "MirrorMatchesSource",
      new SourceEdit(
          "broker.link.MirrorPartitionCore", "continues ? at.log().latestEpoch() : -1", "-1")),
  /** A mirror goes on although its source may have removed tombstones that it has not copied. */
  LINK_IGNORES_EXPIRED_TOMBSTONES(
      scenario -> scenario.cleanup().compacts(),
      "MirrorMatchesSource|a transaction is open",
      new SourceEdit(
          "broker.link.MirrorPartitionCore",
          "batches.isCompacted() && mayHaveMissedDeletions(at, nowMs)",
          "false")),
  /** The leader of a mirror begins its own epoch in the log. */
  LINK_STARTS_OWN_EPOCH(
      scenario -> true,
      "Mirror|copy-topic",
      new SourceEdit(
          "broker.replication.role.LeaderRole",
          "log.startMirroring();",
          "log.startEpoch(epoch.value());")),
  /** Group offsets are committed before the mirrors have their records. */
  LINK_COMMITS_EARLY(
      scenario -> true,
      "OffsetsFollowRecords",
      new SourceEdit("broker.link.LinkSync", "behind.isEmpty()", "true")),
  /** A promotion leaves the source's transactions open. */
  LINK_PROMOTES_WITHOUT_ABORTS(
      scenario -> true,
      "a transaction is open",
      new SourceEdit(
          "broker.metadata.topic.PartitionRegistration",
          "new PartitionDeletion(List.of(), leaderEpoch)",
          "PartitionDeletion.SETTLED")),
  /** A promotion keeps the mirror's leader epoch. */
  LINK_PROMOTES_IN_SAME_EPOCH(
      scenario -> true,
      "a transaction is open|MirrorEpochsStayBelow",
      new SourceEdit(
          "broker.metadata.topic.PartitionRegistration",
          "return inLeaderEpoch(leaderEpoch + 1)",
          "return inLeaderEpoch(leaderEpoch)")),
  /** A restore point has the end offsets from before its group offsets. */
  LINK_READS_ENDS_FIRST(
      scenario -> true,
      "OffsetsFollowRecords",
      new SourceEdit(
          "broker.link.LinkSync",
          "Map<String, TopicId> mirrors = mirrorsOf(followed);",
          "var mirrors = mirrorsOf(followed); var early = sourceOffsets(partitions.values(), Kind.HIGH_WATERMARK);"),
      new SourceEdit(
          "broker.link.LinkSync",
          "read -> sourceOffsets(partitions.values(), Kind.HIGH_WATERMARK)",
          "read -> early")),
  /** A switch counts the records that only the mirror's leader has. */
  LINK_SWITCHES_AT_LOG_END(
      scenario -> true,
      "SwitchIsExact|OffsetsFollowRecords",
      new SourceEdit(
          "broker.link.MirrorPartitionCore",
          "id.partition(), log.highWatermark(),",
          "id.partition(), log.logEndOffset(),"),
      new SourceEdit(
          "broker.link.MirrorPartitionCore",
          "log.highWatermark() >= sampleEnd",
          "log.logEndOffset() >= sampleEnd")),
  /** A fenced source still writes the markers of transactions that have no records in it. */
  LINK_FENCE_LEAKS(
      scenario -> true,
      "SwitchIsExact",
      new SourceEdit(
          "broker.replication.role.WriteBarrier",
          "!batch.isControl() || !log.producers().hasOpenTransaction(batch.producerId())",
          "!batch.isControl()")),
  /** Commits go on while a restore point is read. */
  BACKUP_SKIPS_THE_HOLD(
      scenario -> true,
      "RestoreIsAtomic",
      new SourceEdit("broker.backup.write.PointReader", "hold.begin();", ""),
      new SourceEdit("broker.backup.write.PointReader", "hold.end(topics) &&", "")),

  /** A hold does not wait for the markers of earlier commits. */
  BACKUP_OVERTAKES_MARKERS(
      scenario -> true,
      "RestoreIsAtomic",
      new SourceEdit(
          "broker.coordinator.transaction.TransactionCoordinator", "!found.isEmpty()", "false")),

  /** An entry is stored before the objects that it names. */
  BACKUP_STORES_THE_ENTRY_FIRST(
      scenario -> true,
      "RestoreIsAtomic",
      new SourceEdit("broker.backup.write.DataUploads", "awaitUploads(0);", "")),

  /** A copy continues behind records that its source has lost. */
  BACKUP_IGNORES_DIVERGENCE(
      scenario -> true,
      "RestoreIsAtomic",
      new SourceEdit(
          "broker.backup.write.PartitionCopyCore", ".setLastFetchedEpoch(lastEpoch)", ""),
      new SourceEdit("broker.backup.write.PartitionCopyCore", "target < position", "false")),

  /** A point lacks records that were compacted in favor of later ones. */
  BACKUP_IGNORES_COMPACTION(
      scenario -> true,
      "RestoreIsAtomic",
      new SourceEdit("broker.backup.write.PartitionCopyCore", "highWatermark > target", "false")),

  /** A copy keeps values whose tombstones it has missed. */
  BACKUP_IGNORES_EXPIRED_TOMBSTONES(
      scenario -> true,
      "RestoreIsAtomic",
      new SourceEdit(
          "broker.backup.write.PartitionCopyCore",
          "mayHaveMissedDeletions(current, nowMs)",
          "false")),

  /** A replica votes with the altered leader that it has copied. */
  COPY_VOTES_WITH_ITS_SOURCE(
      scenario -> scenario.replication().factor() == 3 && !scenario.tiered(),
      Symptoms.LOST_RECORDS,
      new SourceEdit("broker.metadata.topic.ContentDifference", "&& !compared.isCopy(id)", "")),

  /** Recovery cuts the log at an unflushed batch whose base offset or leader epoch is damaged. */
  RECOVERY_CUTS_AT_DAMAGED_HEADER(
      scenario ->
          has(scenario, Fault.FLIPPED_HEADER_BIT)
              || (has(scenario, Fault.OUTAGE)
                  && has(scenario, Fault.FLIPPED_BIT, Fault.FLIPPED_BITS)),
      Symptoms.LOST_RECORDS,
      new SourceEdit(
          "broker.log.recovery.SegmentRecovery",
          "if (!stays(damage, map, file)) {",
          "BatchScanner first = SegmentLookup.scanner(file, damage.position(), (int) file.size()); if (!stays(damage, map, file) || (damage.offsets().from() >= state.flushedOffset() && first.next() && first.hasValidChecksum())) {")),

  /** A running broker answers consumers from a transaction index that it does not verify. */
  TRANSACTION_INDEX_TRUSTED(
      scenario -> scenario.transactions() && changesContent(scenario),
      "ReadCommittedIsExact",
      Edits.UNVERIFIED_INDEX_FILE,
      Edits.UNVERIFIED_TRANSACTION_INDEX,
      Edits.INDEXES_NOT_SCRUBBED,
      new SourceEdit(
          "broker.log.read.PublishedView",
          "segments.get(index).transactionIndex();",
          "segments.get(index).transactionIndex().unverified();")),

  /** Compaction takes a transaction for committed if such an index does not list it. */
  COMPACTION_TRUSTS_TRANSACTION_INDEX(
      scenario ->
          scenario.transactions() && scenario.cleanup().compacts() && changesContent(scenario),
      Symptoms.LOST_RECORDS + "|ReadCommittedIsExact|a key has",
      Edits.UNVERIFIED_INDEX_FILE,
      Edits.UNVERIFIED_TRANSACTION_INDEX,
      Edits.INDEXES_NOT_SCRUBBED,
      new SourceEdit(
          "broker.log.compaction.MarkerScan",
          "if (firstOffset != null && outcome == ControlRecordType.ABORT) {",
          "List<AbortedTransaction> listed = new ArrayList<>(); try { view.segments().get(index).transactionIndex().unverified().collect(markerOffset, markerOffset + 1, listed); } catch (IOException e) { throw new java.io.UncheckedIOException(e); } if (firstOffset != null && listed.stream().anyMatch(one -> one.producerId() == producerId && one.lastOffset() == markerOffset)) {")),

  /** A reassignment removes the intact replicas without a look at the one that remains. */
  DAMAGED_REPLICA_KEPT(
      scenario ->
          scenario.operations().contains(Operator.Operation.CHANGE_REPLICATION_FACTOR)
              && hasDamage(scenario),
      Symptoms.LOST_RECORDS,
      new SourceEdit(
          "broker.metadata.topic.NextPartitionRegistration",
          "private boolean areProvenEqual() { return",
          "private boolean areProvenEqual() { return true ||")),

  /** Damage in the journal's open segment passes for a torn write, and what follows is dropped. */
  JOURNAL_ENTRIES_DROPPED(
      OldBug::changesContent,
      "JournalLosesNothingSilently",
      new SourceEdit(
          "broker.replication.journal.JournalRecovery",
          "private long nextOffset;",
          "private long nextOffset; private boolean isOpen;"),
      new SourceEdit(
          "broker.replication.journal.JournalRecovery",
          "read(segment);",
          "isOpen = segment == segments.getLast(); read(segment);"),
      new SourceEdit(
          "broker.replication.journal.JournalRecovery",
          "boolean isDamaged =",
          "boolean isDamaged = !isOpen &&"),
      new SourceEdit(
          "broker.replication.journal.JournalRecovery",
          "index.reserve(key, value);",
          "if (hasLostBytes()) { index.reserve(key, value); }")),

  /** A takeover approves old message formats, and the recovery takes them for damage. */
  OLD_MESSAGE_FORMATS(
      scenario -> true,
      "records of an accepted log",
      new SourceEdit("broker.log.recovery.OldFormatScan", "(magic == 0 || magic == 1)", "false")) {
    @Override
    SimulationContract<?> simulation() {
      return new TakeoverSimulationTest();
    }
  },

  /** A damaged segment is uploaded, and the replicas delete their intact copies. */
  DAMAGED_SEGMENT_UPLOADED(
      scenario -> scenario.tiered() && hasDamage(scenario) && !has(scenario, Fault.TIER_FAILURE),
      Symptoms.LOST_RECORDS,
      new SourceEdit("broker.log.LogTiering", "view.verify(index);", "view.verifier(index);"),
      new SourceEdit(
          "broker.tier.SegmentTransfer", "scans.scan(uploaded).damaged();", "List.of();"),
      Edits.DELETED_WITHOUT_VERIFIED_COPY),

  /** A journal with a damaged segment is not opened. */
  DAMAGED_JOURNAL_SEGMENT(
      OldBug::changesContent,
      Symptoms.NO_RECOVERY,
      new SourceEdit(
          "broker.replication.journal.JournalRecovery",
          "damaged.add(segment);",
          "if (true) { throw new IOException(\"damaged\"); }")),

  /** A replica whose newest snapshot is damaged cannot recover its state. */
  DAMAGED_JOURNAL_SNAPSHOT(
      OldBug::changesContent,
      Symptoms.NO_RECOVERY,
      new SourceEdit(
          "broker.replication.journal.SnapshotFiles",
          "repairs.setAside(disk, snapshot.path());",
          "if (true) { throw new IOException(\"damaged\"); }")),

  /** A replica stays offline after any fault but a lack of file handles or memory. */
  OFFLINE_UNTIL_RESTART(
      scenario -> has(scenario, Fault.LOST_FILE, Fault.LOST_DIRECTORY),
      Symptoms.NO_RECOVERY,
      new SourceEdit(
          "broker.replication.hosting.ReplicaSupervisor",
          "if (hosted && shutdown == null) {",
          "if (hosted && shutdown == null && FileFaults.isPassing(failed.fault())) {")),

  /** A log consists of whichever segment files are found. */
  MISSING_SEGMENT(
      scenario -> has(scenario, Fault.LOST_FILE),
      "OneIntactCopyRemains|LogStartMovesForAReason|ConsumersMissNothing|offset \\d+ is missing",
      new SourceEdit(
          "broker.log.recovery.LogLoader",
          "ManifestCheck.of(\n            disk, directory, state.manifest(), found, expected(files, found), setAside)",
          "found")),

  /**
   * A damaged batch of the tier's metadata is skipped, and a segment is taken for deleted or
   * missing.
   */
  DAMAGED_TIER_METADATA(
      scenario -> scenario.tiered() && has(scenario, Fault.FLIPPED_BIT),
      "LogStartMovesForAReason|the tier has \\d+ bytes|the consumer is at",
      new SourceEdit(
          "broker.tier.metadata.MetadataBatches", "return batch.hasValidCrc() &&", "return"),
      new SourceEdit(
          "broker.tier.metadata.MetadataBatches",
          "if (batch.isControl()) {",
          "if (batch.isControl() || !batch.hasValidCrc()) {"),
      new SourceEdit(
          "broker.tier.RemoteSegments",
          "this.endOffset = endOfCopies(notLocal.to());",
          "this.endOffset = gaps.isEmpty() ? endOfCopies(notLocal.to()) : gaps.get(0).from();"),
      Edits.DELETED_WITHOUT_VERIFIED_COPY,
      Edits.GAP_TAKEN_FOR_DELETED,
      Edits.notScrubbed("__remote_log_metadata"),
      Edits.DIGESTS_REPORT_NO_DAMAGE,
      Edits.readUnverified("__remote_log_metadata")),

  /** After an unclean election a follower counts on an object of the abandoned history. */
  ABANDONED_OBJECT(
      scenario ->
          scenario.tiered() && scenario.operations().contains(Operator.Operation.ACCEPT_LOSS),
      "LogStartMovesForAReason|the consumer is at",
      new SourceEdit(
          "broker.log.LogTruncation",
          "restartAt(log.config().isTiered() && log.logStartOffset() < offset ? 0 : offset, removed);",
          "truncate(log.logStartOffset(), log.config().isTiered() ? Math.min(log.logStartOffset(), offset) : offset, () -> empty(offset, removed));"),
      new SourceEdit("broker.tier.RemoteSegments", "|| hasUsefulPrefix(one, log)", ""),
      Edits.DELETED_WITHOUT_VERIFIED_COPY,
      Edits.GAP_TAKEN_FOR_DELETED),

  /** DeleteRecords is confirmed when the leader alone has the new log start offset. */
  DELETED_RECORDS_RETURN(
      scenario ->
          scenario.operations().contains(Operator.Operation.DELETE_RECORDS)
              && has(scenario, Fault.NETWORK_CUT),
      "DeletedRecordsStayDeleted",
      new SourceEdit(
          "broker.replication.role.LeaderRole",
          "core.deletedEverywhereBefore()",
          "Long.MAX_VALUE")),

  /**
   * The writer never lowers the progress of a voter, which keeps its incarnation on an old copy.
   */
  RESTORED_VOTER(
      scenario -> true,
      "(every voter catches up|busy loop).*new disk",
      new SourceEdit(
          "broker.metadata.quorum.WriterEpoch",
          "voter.committed = response.committed();",
          "voter.committed = Math.max(voter.committed, response.committed());"),
      new SourceEdit(
          "broker.metadata.quorum.WriterEpoch",
          "voter.matched = -1; voter.next = Math.min(voter.committed,",
          "voter.next = Math.min(Math.max(voter.matched, voter.committed),"),
      new SourceEdit("broker.metadata.quorum.WriterEpoch", "return stalled;", "return false;"),
      new SourceEdit(
          "broker.metadata.quorum.StoredIndexes",
          "return lastIndex < indexes.getOrDefault(voter, 0L);",
          "return false;")) {

    @Override
    SimulationContract<?> simulation() {
      return new QuorumSimulationTest();
    }
  },

  /** Nothing verifies records after their append, so damage on the leader reaches the consumers. */
  DAMAGED_LEADER(
      scenario -> !scenario.tiered() && has(scenario, Fault.FLIPPED_BIT, Fault.ZEROED_BLOCK),
      "OldRecordsAreVerified|ConsumersMissNothing|the consumer is at",
      Edits.notScrubbed(ClusterScenario.TOPIC),
      Edits.DIGESTS_REPORT_NO_DAMAGE,
      Edits.readUnverified(ClusterScenario.TOPIC),
      Edits.FOLLOWER_REPORTS_IGNORED),

  /** The same for committed offsets: the coordinator fails to load them again and again. */
  DAMAGED_GROUP_LOG(
      scenario -> scenario.groups() && has(scenario, Fault.FLIPPED_BIT, Fault.ZEROED_BLOCK),
      "CommittedOffsetsStay|group-\\d+: offset",
      Edits.notScrubbed("__consumer_offsets"),
      Edits.DIGESTS_REPORT_NO_DAMAGE,
      Edits.readUnverified("__consumer_offsets"),
      Edits.FOLLOWER_REPORTS_IGNORED),

  /** A replica of a deleted topic, in an old image, sets the files of the new topic aside. */
  OLD_IMAGE_DISPLACES_FILES(
      scenario ->
          scenario.operations().contains(Operator.Operation.RECREATE_TOPIC)
              && has(scenario, Fault.OLD_IMAGE),
      Symptoms.LOST_RECORDS,
      new SourceEdit(
          "broker.replication.hosting.ReplicaAssigner",
          "!isNewerThanFiles && parts.placement().mayHoldOtherTopic(id)",
          "false"),
      Edits.shortLogIgnoredIf("true"),
      Edits.FOLLOWERS_TRUNCATE),

  /** A replica whose log has lost records while it was idle remains in sync, and leads. */
  IDLE_REPLICA_LOST_RECORDS(
      scenario -> canBeIdle(scenario) && scenario.restMs() > 0 && hasDamage(scenario),
      Symptoms.LOST_RECORDS + "|ConsumersMissNothing",
      new SourceEdit(
          "broker.replication.hosting.ReplicaDirectory",
          "void reopens(ClosedLog log) {",
          "final Set<TopicIdPartition> wasIdle = ConcurrentHashMap.newKeySet(); void reopens(ClosedLog log) { wasIdle.add(log.id());"),
      new SourceEdit(
          "broker.replication.hosting.ReplicaDirectory",
          "log.integrity().journaled(decided.log());",
          "log.integrity().journaled(decided.log()); if (wasIdle.remove(id)) { log.integrity().acceptEnd(); }"),
      Edits.FOLLOWERS_TRUNCATE),

  /** A broker that stops with an old image marks logs as clean that it has not recovered. */
  CLEAN_MARK_WITHOUT_RECOVERY(
      scenario -> has(scenario, Fault.OLD_IMAGE),
      "CleanMarksAreTrue",
      new SourceEdit(
          "broker.replication.hosting.ReplicaSupervisor", "&& assigner.hasAllLogs()", "")),

  /**
   * A replica from an old backup continues, although tombstones and markers after its end are gone.
   * No digest shows the difference.
   */
  MISSED_DELETIONS(
      scenario -> scenario.cleanup().compacts() && has(scenario, Fault.RESTORED_BACKUP),
      "a key has|a transaction without a marker|ReadCommittedIsExact",
      new SourceEdit(
          "broker.replication.role.LeaderResponse",
          "if (!view.purgeMark().from(request.fetchOffset()).equals(request.purgeMark())) {",
          "if (false) {"),
      new SourceEdit(
          "broker.log.digest.DigestCalculation", "compactedBefore, sum);", "compactedBefore, 0);")),

  /** Compaction removes each tombstone when it first meets it. Ritsem never had this bug. */
  TOMBSTONES_DROPPED(
      scenario -> scenario.cleanup().compacts(),
      Symptoms.LOST_RECORDS + "|ConsumersMissNothing",
      new SourceEdit(
          "broker.log.compaction.BatchCleaner",
          "long newestOffset = newest.get(key);",
          "long newestOffset = tombstone ? Long.MAX_VALUE : newest.get(key);")),

  /** After the accepted loss of an abort marker, the producer's next commit commits its records. */
  LOST_MARKER_COMMITS(
      scenario -> scenario.operations().contains(Operator.Operation.ACCEPT_LOST_MARKER),
      "ReadCommittedIsExact",
      new SourceEdit(
          "broker.log.repair.DamageDiscard",
          "skip(patch, open.subList(0, room));",
          "skip(patch, List.of());"),
      new SourceEdit(
          "broker.log.repair.SegmentPatch",
          "abortsTransactions = !aborted.isEmpty();",
          "abortsTransactions = true;")),

  /** A follower reports lost records when a deletion overtakes its waiting fetch request. */
  FALSE_DIVERGENCE(
      scenario -> scenario.operations().contains(Operator.Operation.DELETE_AFTER_FAILOVER),
      "NoFalseAlarms.*lacks the committed",
      new SourceEdit(
          "broker.replication.role.FollowerRole",
          "&& reportedHighWatermark < log.view().highWatermark()",
          "&& false"),
      new SourceEdit(
          "broker.replication.role.LeaderResponse",
          "return diverging(request, UNKNOWN_EPOCH, view.logStartOffset());",
          "return diverging(request, UNKNOWN_EPOCH, hasUnverifiableRecords(view, request)"
              + " ? request.seenHighWatermark() : view.logStartOffset());")),

  /** The first node of a grown cluster founds a second one when it starts on an empty disk. */
  SECOND_CLUSTER_FOUNDED(
      scenario -> true,
      "founds a second cluster",
      new SourceEdit("node.internal.cluster.GrownCluster", "? LISTEN_MS", "? 0")) {
    @Override
    SimulationContract<?> simulation() {
      return new FormationSimulationTest();
    }
  },

  /** That node takes no notice when the other voters greet it. */
  SECOND_CLUSTER_GOES_ON(
      scenario -> true,
      "acknowledges writes of a second cluster",
      new SourceEdit(
          "node.internal.cluster.ClusterFormation", "if (isClaimedBy(greeting))", "if (false)")) {
    @Override
    SimulationContract<?> simulation() {
      return new FormationSimulationTest();
    }
  },

  /** A voter with the data of another cluster joins if it is greeted before it is refused. */
  FOREIGN_VOTER_JOINS(
      scenario -> true,
      "joins with the data of a second cluster",
      new SourceEdit(
          "node.internal.cluster.FormationCore",
          "other.member() && other.mayShareCluster(self)",
          "other.member()")) {
    @Override
    SimulationContract<?> simulation() {
      return new FormationSimulationTest();
    }
  };

  @SuppressWarnings("ImmutableEnumChecker")
  private final Predicate<ClusterScenario> affected;

  private final String symptom;

  @SuppressWarnings("ImmutableEnumChecker")
  private final List<SourceEdit> edits;

  /**
   * @param affected the scenarios that have the faults which the bug needs
   * @param symptom a regular expression for the failure, so that no other failure counts
   */
  OldBug(Predicate<ClusterScenario> affected, String symptom, SourceEdit... edits) {
    this.affected = affected;
    this.symptom = symptom;
    this.edits = List.of(edits);
  }

  List<SourceEdit> edits() {
    return edits;
  }

  /** Runs the simulation that must find the bug. */
  void run(long seed) {
    if (name().startsWith("UNDELETE_")) {
      UndeleteSimulationTest.run(seed);
    } else if (name().startsWith("BACKUP_")) {
      BackupSimulationTest.run(seed);
    } else if (name().startsWith("LINK_")) {
      LinkSimulationTest.run(seed);
    } else {
      simulation().run(seed);
    }
  }

  SimulationContract<?> simulation() {
    return new ClusterSimulationTest();
  }

  boolean canAffect(long seed) {
    return affected.test(new Simulation(seed).scenario());
  }

  boolean isShownBy(Throwable failure) {
    return failure instanceof AssertionError
        && Pattern.compile(symptom).matcher(String.valueOf(failure.getMessage())).find();
  }

  private static boolean has(ClusterScenario scenario, Fault... anyOf) {
    return Stream.of(anyOf).anyMatch(scenario.faults()::contains);
  }

  private static boolean hasDamage(ClusterScenario scenario) {
    return scenario.faults().stream().anyMatch(Fault::isDamage);
  }

  private static boolean changesContent(ClusterScenario scenario) {
    return scenario.faults().stream().anyMatch(Fault::changesContent);
  }

  private static boolean canBeIdle(ClusterScenario scenario) {
    return !scenario.tiered() && !scenario.cleanup().compacts();
  }

  private static final class Symptoms {
    static final String NO_RECOVERY = "the cluster did not recover";
    static final String LOST_RECORDS =
        "AcknowledgedRecordsStay|OneIntactCopyRemains|InSyncReplicasAgree";
  }

  /** The edits that several bugs share. */
  private static final class Edits {
    static final SourceEdit FOLLOWERS_TRUNCATE =
        new SourceEdit(
            "broker.replication.role.FollowerRole",
            "if (mayLose(committed, before)) {",
            "if (true) {");
    static final SourceEdit DELETED_WITHOUT_VERIFIED_COPY =
        new SourceEdit("broker.log.Retention", "? withVerifiedCopies(limit)", "? limit");
    static final SourceEdit GAP_TAKEN_FOR_DELETED =
        new SourceEdit(
            "broker.tier.TieredPartition",
            "Math.min(deletedUpTo, segments.gaps().get(0).to())",
            "segments.gaps().get(0).to()");
    static final SourceEdit FOLLOWER_REPORTS_IGNORED =
        new SourceEdit("broker.replication.role.FollowerRole", "refetches = true;", "");

    static final SourceEdit DIGESTS_REPORT_NO_DAMAGE =
        new SourceEdit("broker.log.DigestReading", "segment.health().suspect();", "");
    static final SourceEdit UNVERIFIED_INDEX_FILE =
        new SourceEdit(
            "broker.log.index.IndexFile",
            "int entryBytes() {",
            "IndexFile unverified() { return new IndexFile(disk, path(), entryBytes); } int entryBytes() {");
    static final SourceEdit UNVERIFIED_TRANSACTION_INDEX =
        new SourceEdit(
            "broker.log.index.TransactionIndex",
            "public boolean isPresent() {",
            "public TransactionIndex unverified() { return present && file.damage() == null ? new TransactionIndex(file.unverified(), true) : this; } public boolean isPresent() {");
    static final SourceEdit INDEXES_NOT_SCRUBBED =
        new SourceEdit("broker.log.DerivedFiles", "segment.verifyIndexes();", "0;");

    static SourceEdit notScrubbed(String topic) {
      return new SourceEdit(
          "broker.log.repair.LogVerification",
          "/* suspectOnly= */ false, fromOffset",
          "log.id().topic().equals(\"%s\"), fromOffset".formatted(topic));
    }

    static SourceEdit readUnverified(String topic) {
      return new SourceEdit(
          "broker.log.read.PublishedView",
          "public boolean isRecent(long offset) { return",
          "public boolean isRecent(long offset) { return source.name().startsWith(\"%s\") ||"
              .formatted(topic));
    }

    static SourceEdit shortLogIgnoredIf(String condition) {
      return new SourceEdit(
          "broker.log.LogIntegrity",
          "state.requiredEnd() > loaded.logEndOffset()",
          "!(%s) && state.requiredEnd() > loaded.logEndOffset()".formatted(condition));
    }
  }
}
