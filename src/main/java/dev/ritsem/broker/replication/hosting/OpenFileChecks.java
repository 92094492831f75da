package dev.ritsem.broker.replication.hosting;

import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.broker.log.ActiveFile;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.replica.IdleState;
import dev.ritsem.broker.replication.replica.ReplicaHandle;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Notices log directories that were emptied, and open logs whose {@link ActiveFile} was removed or
 * replaced. Such a replica fails, and is reopened. A log that is being written is checked in every
 * round, any other open log in every {@value #ROUNDS_PER_QUIET_CHECK}th. For one thread at a time.
 */
final class OpenFileChecks {
  static final Duration INTERVAL = Duration.ofSeconds(1);

  private static final int ROUNDS_PER_QUIET_CHECK = 10;

  private final ReplicaDirectory directory;

  /** The end offsets of the open logs in the last round. */
  private Map<TopicIdPartition, Long> endOffsets = Map.of();

  private int round;
  private int seenRestorations;

  OpenFileChecks(ReplicaDirectory directory) {
    this.directory = directory;
  }

  /**
   * Runs one round. Blocks.
   *
   * @param replicas all of the directory
   */
  void run(List<ReplicaHandle> replicas) {
    if (directory.hasFailed()) {
      return;
    }
    int restorations = directory.restoreIfEmptied();
    boolean wasEmptied = restorations != seenRestorations;
    seenRestorations = restorations;
    round = (round + 1) % ROUNDS_PER_QUIET_CHECK;
    Map<TopicIdPartition, Long> before = endOffsets;
    endOffsets = new HashMap<>();
    for (ReplicaHandle replica : replicas) {
      Log log = replica.log();
      IdleState idle = replica.idle();
      if (log != null && log.isOpen()) {
        Long end = log.view().logEndOffset();
        endOffsets.put(replica.id(), end);
        if (wasEmptied || round == 0 || !end.equals(before.get(replica.id()))) {
          check(replica, log);
        }
      } else if (wasEmptied && idle != null && !replica.isUnwritten()) {
        idle.need();
      }
    }
  }

  private static void check(ReplicaHandle replica, Log log) {
    if (!ActiveFile.looksUnchanged(log)) {
      var _ = replica.checkFiles();
    }
  }
}
