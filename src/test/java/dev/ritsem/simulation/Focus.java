package dev.ritsem.simulation;

import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.replication.ReplicationSettings;
import dev.ritsem.simulation.ClusterScenario.Replication;
import dev.ritsem.simulation.DamageAim.Moment;
import dev.ritsem.simulation.DamageAim.Target;
import dev.ritsem.simulation.Operator.Operation;
import dev.ritsem.simulation.invariant.CommittedLog.Cleanup;
import java.util.EnumSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Combinations of features and faults that independent draws produce too rarely. A part of the
 * seeds runs one of them, with the sizes and intervals that the seed has drawn.
 */
enum Focus {
  /** Damage to segments before their upload. */
  TIERED_DAMAGE(EnumSet.of(Fault.FLIPPED_BIT), EnumSet.of(Operation.ELECT_PREFERRED)),

  /** Damage to the metadata of remote segments, which each broker reads when it starts. */
  TIER_METADATA_DAMAGE(
      EnumSet.of(Fault.FLIPPED_BIT, Fault.CLEAN_STOP), EnumSet.of(Operation.ELECT_PREFERRED)),
  /** Damage to the log of a group coordinator, which then has to load it. */
  GROUP_DAMAGE(
      EnumSet.of(Fault.FLIPPED_BIT, Fault.CLEAN_STOP), EnumSet.of(Operation.ELECT_PREFERRED)),
  /** Logs lose records while their replicas are idle. */
  IDLE_DAMAGE(EnumSet.of(Fault.CUT_FILE), EnumSet.of(Operation.ELECT_PREFERRED)),
  /** Compacted logs lose records while the whole cluster is stopped. */
  OUTAGE_DAMAGE(EnumSet.of(Fault.OUTAGE, Fault.CLEAN_STOP, Fault.LOST_DIRECTORY), Set.of()),
  /** All brokers crash, and each replica is damaged in other batches. */
  CRASH_DAMAGE(EnumSet.of(Fault.OUTAGE, Fault.FLIPPED_BIT, Fault.FLIPPED_BITS), Set.of()),

  /** The same in the headers of the newest batches, which are not flushed yet. */
  CRASH_HEADER_DAMAGE(EnumSet.of(Fault.FLIPPED_HEADER_BIT), Set.of()),

  /** Consumers read with damaged transaction indexes. */
  INDEX_DAMAGE(EnumSet.of(Fault.FLIPPED_BIT), Set.of()),

  /** A log with damaged transaction indexes is compacted. */
  COMPACTED_INDEX_DAMAGE(EnumSet.of(Fault.FLIPPED_BIT), Set.of()),

  /** Replicas recover from a damaged journal. */
  JOURNAL_DAMAGE(EnumSet.of(Fault.FLIPPED_BIT), EnumSet.of(Operation.ELECT_PREFERRED)),

  /** The replication factor falls while damage is unnoticed. */
  FEWER_REPLICAS(EnumSet.of(Fault.FLIPPED_BIT), EnumSet.of(Operation.CHANGE_REPLICATION_FACTOR)),
  /** Brokers start with metadata from before the topic was created, or created again. */
  OLD_IMAGES(
      EnumSet.of(Fault.OLD_IMAGE, Fault.OUTAGE, Fault.POWER_LOSS),
      EnumSet.of(Operation.RECREATE_TOPIC)),
  /** A backup of a compacted log is older than the tombstones and markers that remain. */
  MISSED_DELETIONS(EnumSet.of(Fault.RESTORED_BACKUP), EnumSet.of(Operation.ELECT_PREFERRED)),

  /** See {@link LostMarker}. */
  LOST_MARKER(Set.of(), EnumSet.of(Operation.ACCEPT_LOST_MARKER)),

  /** See {@link QuietFailover}. */
  QUIET_FAILOVER(Set.of(), EnumSet.of(Operation.DELETE_AFTER_FAILOVER)),

  /** See {@link AcceptedLoss}. The quorum needs five brokers to outlast two replicas. */
  UNCLEAN_ELECTION(Set.of(), EnumSet.of(Operation.ACCEPT_LOSS));

  @SuppressWarnings("ImmutableEnumChecker")
  private final Set<Fault> faults;

  @SuppressWarnings("ImmutableEnumChecker")
  private final Set<Operation> operations;

  Focus(Set<Fault> faults, Set<Operation> operations) {
    this.faults = faults;
    this.operations = operations;
  }

  ClusterScenario narrow(ClusterScenario drawn, Random random) {
    return new ClusterScenario(
        this == UNCLEAN_ELECTION ? 5 : 3,
        1,
        Replication.DURABLE,
        drawn.flushBeforeAck() && this != CRASH_HEADER_DAMAGE,
        this == MISSED_DELETIONS ? ClusterScenario.SEGMENT_BYTES_MIN : drawn.segmentBytes(),
        new Cleanup(compacts(), -1, -1),
        this == TIERED_DAMAGE
            || this == TIER_METADATA_DAMAGE
            || (this == UNCLEAN_ELECTION && random.nextInt(8) > 0),
        restMs(random),
        hasTransactions(random),
        this == GROUP_DAMAGE,
        drawn.keyIndex(),
        drawn.logDirectories(),
        faults,
        aim(drawn.aim()),
        operations,
        drawn.settings().overriddenBy(settings(), "the focus"));
  }

  private boolean compacts() {
    return this == OUTAGE_DAMAGE || this == MISSED_DELETIONS || this == COMPACTED_INDEX_DAMAGE;
  }

  private boolean hasTransactions(Random random) {
    return switch (this) {
      case LOST_MARKER, INDEX_DAMAGE, COMPACTED_INDEX_DAMAGE -> true;
      case MISSED_DELETIONS -> random.nextBoolean();
      default -> false;
    };
  }

  private DamageAim aim(DamageAim drawn) {
    return switch (this) {
      case TIERED_DAMAGE -> new DamageAim(Target.CLIENT_SEGMENTS, 100, 80, Moment.WHILE_RUNNING);
      case IDLE_DAMAGE -> new DamageAim(Target.CLIENT_SEGMENTS, 100, 80, Moment.WHILE_IDLE);
      case OUTAGE_DAMAGE -> new DamageAim(Target.CLIENT_SEGMENTS, 90);
      case TIER_METADATA_DAMAGE, GROUP_DAMAGE ->
          new DamageAim(Target.INTERNAL_SEGMENTS, 100, 0, Moment.WHILE_RUNNING);
      case FEWER_REPLICAS -> new DamageAim(Target.SEGMENTS, 100, 0, Moment.WHILE_RUNNING);
      case CRASH_HEADER_DAMAGE ->
          new DamageAim(Target.SEGMENTS, 100, 100, Moment.AFTER_CRASH_OF_ALL);
      case INDEX_DAMAGE, COMPACTED_INDEX_DAMAGE ->
          new DamageAim(Target.TRANSACTION_INDEXES, 100, 60, Moment.WHILE_RUNNING);
      case JOURNAL_DAMAGE -> new DamageAim(Target.JOURNAL, 100, 60, Moment.ANY);
      case MISSED_DELETIONS -> new DamageAim(Target.SEGMENTS, 100, 0, Moment.LATE);
      default -> drawn;
    };
  }

  private Map<Setting<?>, String> settings() {
    return switch (this) {
      case MISSED_DELETIONS -> Map.of(LogSettings.CLEANER_DELETE_RETENTION_MS, "100");
      case CRASH_HEADER_DAMAGE -> Map.of(LogSettings.FLUSH_BEFORE_ACK, "false");
      case QUIET_FAILOVER ->
          Map.of(ReplicationSettings.HIGH_WATERMARK_CHECKPOINT_INTERVAL_MS, "60000");
      default -> Map.of();
    };
  }

  /** Rests also make a run cheaper. */
  private int restMs(Random random) {
    return switch (this) {
      case IDLE_DAMAGE -> 2_000 + random.nextInt(2_000);
      case UNCLEAN_ELECTION, MISSED_DELETIONS, COMPACTED_INDEX_DAMAGE -> 300;
      default -> 1_000;
    };
  }
}
