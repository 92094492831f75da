package dev.ritsem.simulation;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that the cluster simulation spares the brokers, or excuses, although an intact copy of
 * each committed record would remain. Each entry is a limitation in docs/concepts/guarantees.md,
 * which {@link ExclusionTest} enforces. {@code -Dritsem.simulation.allow=NAME,NAME} switches
 * entries off.
 */
enum Exclusion {
  /**
   * A power loss is assumed to take everything that is not flushed. Beyond a replica's checkpoints,
   * copies do not count if they follow bytes that look like an interrupted write, or end the log
   * behind damage that hides their offsets. Only one running replica of a partition at a time loses
   * its active segment.
   */
  NEWEST_RECORDS("The newest records can be lost if all replicas crash together"),
  /** Uncommitted batches are only cut off the end of the log, and only of a stopped broker. */
  UNCOMMITTED_RECORDS("Corrupt unreplicated records can block writes"),
  /** The end of the log remains on a replica for which an election waits. */
  UNAWAITED_REPLICAS("Elections do not always wait for out-of-sync replicas"),
  /**
   * One replica of a compacted log keeps all records, and has neither damage nor an older version
   * of a segment.
   */
  COMPACTED_RANGES("Compacted topics may need one fully intact replica"),
  /**
   * Records keep an intact copy even after retention may have deleted it on another replica. The
   * operator repeats a failed DeleteRecords request if no replica can replace a damaged object of
   * it.
   */
  EXPIRED_RECORDS("A corrupt segment can outlive its intact copies"),
  /**
   * A journal is not restored on its own while a log has records that a later leader has replaced.
   */
  GAPS_WITHOUT_MANIFEST("Without a journal, missing segments can go unnoticed"),
  /**
   * An object is damaged only if no broker has just verified it, and a replica has never deleted
   * its records.
   */
  VERIFIED_OBJECTS("Offloaded records are as durable as the storage backend"),
  /**
   * Records that a broker has just written or verified are damaged only in ways that a client
   * detects, and consumers may receive them. No segment gets another log's first batch under the
   * right offset and leader epoch.
   */
  PAGE_CACHE("Consumers can receive some corruption before it is found"),
  /**
   * A broker is restarted after another program has filled its disk, and stopped before a log
   * directory is lost. A voter's files have no unreadable sectors or failed flushes, and a log does
   * not lose its note of one.
   */
  FAILED_DIRECTORY("A failed or replaced disk needs a restart"),
  /**
   * The operator helps a broker that cannot tell whether it has the right log directories, or which
   * of two logs is the current one.
   */
  LOG_DIRECTORY("A node does not repair the identity of a log directory"),
  /** A voter returns to an old copy of its state only if the other voters can tell. */
  UNWITNESSED_BACKUP("A restored voter needs a witness"),
  /**
   * Copies on the replicas that a reassignment adds do not count, nor do those that it removes once
   * the final comparison has begun. No replica is removed while an object is damaged. The copy of a
   * replica that moves to another log directory is damaged only if another replica is intact.
   */
  REASSIGNED_COPIES("A reassignment verifies the remaining replicas only once"),
  /**
   * If another topic has had the name of a deleted one, the transactions that were open in it may
   * be aborted there, whatever their coordinator has decided.
   */
  REUSED_NAME("An undelete can abort transactions");

  private static final Set<Exclusion> SWITCHED_OFF =
      Stream.of(System.getProperty("ritsem.simulation.allow", "").split(","))
          .filter(name -> !name.isEmpty())
          .map(Exclusion::valueOf)
          .collect(Collectors.toCollection(() -> EnumSet.noneOf(Exclusion.class)));

  private final String limitation;

  Exclusion(String limitation) {
    this.limitation = limitation;
  }

  /** The bold words that begin its item under "Limitations". */
  String limitation() {
    return limitation;
  }

  boolean applies() {
    return !SWITCHED_OFF.contains(this);
  }
}
