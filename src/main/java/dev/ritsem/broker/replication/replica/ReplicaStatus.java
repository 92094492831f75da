package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.config.LogConfig;
import dev.ritsem.broker.replication.Role;
import dev.ritsem.broker.replication.role.VerificationGuards;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The role of a replica, and what belongs to it, as its owner has published them.
 *
 * @param log null exactly if the role is offline
 * @param replicas of a leader: all of the partition; else empty
 * @param epochStart of a leader: where the log ended when its epoch began; else 0
 * @param guards of a leader; else null
 * @param idle from the time when the replica becomes idle until it has a role again; else null
 */
public record ReplicaStatus(
    Role role,
    LeaderEpoch leaderEpoch,
    @Nullable Log log,
    LogConfig config,
    ErrorCode offlineReason,
    List<BrokerId> replicas,
    long epochStart,
    @Nullable VerificationGuards guards,
    @Nullable IdleState idle) {
  static ReplicaStatus starting(LogConfig config) {
    return offline(LeaderEpoch.NONE, config, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  }

  static ReplicaStatus offline(LeaderEpoch leaderEpoch, LogConfig config, ErrorCode reason) {
    return new ReplicaStatus(
        Role.OFFLINE, leaderEpoch, null, config, reason, List.of(), 0, null, null);
  }

  static ReplicaStatus idle(LogConfig config, IdleState idle) {
    return new ReplicaStatus(
        Role.OFFLINE,
        LeaderEpoch.NONE,
        null,
        config,
        ErrorCode.NOT_LEADER_OR_FOLLOWER,
        List.of(),
        0,
        null,
        idle);
  }

  static ReplicaStatus following(LeaderEpoch leaderEpoch, Log log, LogConfig config) {
    return new ReplicaStatus(
        Role.FOLLOWER, leaderEpoch, log, config, ErrorCode.NONE, List.of(), 0, null, null);
  }

  static ReplicaStatus leading(
      LeaderEpoch leaderEpoch,
      Log log,
      LogConfig config,
      List<BrokerId> replicas,
      long epochStart,
      VerificationGuards guards) {
    return new ReplicaStatus(
        Role.LEADER, leaderEpoch, log, config, ErrorCode.NONE, replicas, epochStart, guards, null);
  }

  ReplicaStatus with(LogConfig nextConfig) {
    return new ReplicaStatus(
        role, leaderEpoch, log, nextConfig, offlineReason, replicas, epochStart, guards, idle);
  }
}
