package dev.ritsem.broker.replication;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.log.read.LogView;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a replica. A reader takes one per request, so that all parts of a response
 * are consistent.
 *
 * @param role its role
 * @param leaderEpoch the leader epoch of the role; -1 before the first one
 * @param log the log at the time of the view; null exactly if the replica is offline
 * @param config the topic's effective configuration
 * @param offlineReason the error for requests while the replica is offline: NOT_LEADER_OR_FOLLOWER
 *     (starting, stopping or moved), KAFKA_STORAGE_ERROR (disk error or corrupt log) or
 *     UNKNOWN_TOPIC_OR_PARTITION (deleted); NONE if it is not offline
 * @param epochStart of a leader: its log end offset at the start of its epoch. While the high
 *     watermark is lower, the leader may not know all records that its predecessor had committed
 *     (KIP-207)
 */
public record PartitionView(
    Role role,
    int leaderEpoch,
    @Nullable LogView log,
    LogConfig config,
    ErrorCode offlineReason,
    long epochStart) {

  public PartitionView {
    boolean offline = role == Role.OFFLINE;
    if (offline != (log == null) || offline == (offlineReason == ErrorCode.NONE)) {
      throw new IllegalArgumentException(
          "an offline replica must have a reason and no log, and any other replica a"
              + " log and no reason: "
              + role
              + ", "
              + offlineReason);
    }
  }

  public static PartitionView offline(int leaderEpoch, LogConfig config, ErrorCode reason) {
    return new PartitionView(Role.OFFLINE, leaderEpoch, null, config, reason, 0);
  }

  /**
   * Refuses an append that the replica would refuse. One that is starting keeps appends until it
   * has its role: the first ones to a new topic come early.
   *
   * @throws WireException NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR or UNKNOWN_TOPIC_OR_PARTITION
   */
  public void checkAppendable() {
    boolean mayBeStarting =
        role == Role.OFFLINE && offlineReason == ErrorCode.NOT_LEADER_OR_FOLLOWER;
    if (!mayBeStarting) {
      var _ = leaderLog(PartitionRead.NO_EPOCH);
    }
  }

  /**
   * The log, if this replica leads in the client's leader epoch.
   *
   * @param currentLeaderEpoch the client's; -1 if unknown
   * @throws WireException NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR or UNKNOWN_TOPIC_OR_PARTITION
   *     if there is no leader here; FENCED_LEADER_EPOCH if the client's metadata is older than this
   *     leadership, UNKNOWN_LEADER_EPOCH if it is newer (KIP-320)
   */
  public LogView leaderLog(int currentLeaderEpoch) {
    LogView open = readableLog(currentLeaderEpoch);
    if (role != Role.LEADER) {
      throw new WireException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "This replica is a follower");
    }
    return open;
  }

  /**
   * The log of a leader or a follower in the client's leader epoch (KIP-392).
   *
   * @param currentLeaderEpoch as of {@link #leaderLog}
   * @throws WireException as of {@link #leaderLog}, but not for being a follower
   */
  public LogView readableLog(int currentLeaderEpoch) {
    LogView open = log;
    if (open == null) {
      throw new WireException(offlineReason, "The replica is offline");
    }
    if (currentLeaderEpoch != PartitionRead.NO_EPOCH) {
      if (currentLeaderEpoch < leaderEpoch) {
        throw new WireException(
            ErrorCode.FENCED_LEADER_EPOCH,
            "The current leader epoch is %s, but the request has %s"
                .formatted(leaderEpoch, currentLeaderEpoch));
      }
      if (currentLeaderEpoch > leaderEpoch) {
        throw new WireException(
            ErrorCode.UNKNOWN_LEADER_EPOCH,
            "The current leader epoch is %s, but the request has %s"
                .formatted(leaderEpoch, currentLeaderEpoch));
      }
    }
    return open;
  }
}
