package dev.ritsem.broker.liveness;

import dev.ritsem.base.LetterCase;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue;
import java.time.Duration;
import java.util.List;

/**
 * The timings of failure detection, the same on all nodes of a cluster.
 *
 * <p>A broker that is cut off must stop acting as leader before another broker becomes leader. If
 * it is cut off at time t, its lease ends at {@code t + lease} at the latest. The controller
 * received its last heartbeat at {@code t - heartbeat} at the earliest, and fences it one {@code
 * session} later. Hence {@code lease + heartbeat < session}, which is checked here; the rest is for
 * heartbeats that a busy broker sends late.
 *
 * @param profile the operator's choice, which also determines the timings of Akka Cluster
 * @param heartbeat the interval at which a broker sends heartbeats to the voters
 * @param session the time without heartbeats after which the controller fences a broker
 * @param lease how long a broker may act as leader after it sent the newest heartbeat to which a
 *     majority of the voters has responded
 */
public record ClusterTimings(
    Profile profile, Duration heartbeat, Duration session, Duration lease) {
  /** The choice between fast failover and tolerance of pauses. */
  public enum Profile {
    /** Replaces a dead broker in about 1.5 s; a pause of one second moves leaderships. */
    FAST,
    /** Replaces a dead broker in about 2.5 s; tolerates pauses of up to two seconds. */
    SAFE
  }

  public static final Setting<String> PROFILE =
      Setting.ofString("ritsem.cluster.profile", "safe")
          .oneOf("fast", "safe")
          .documentation(
              "How quickly the cluster detects a failed node. fast: leadership fails over after"
                  + " about 1.5 s, but a one-second pause (garbage collection, a busy machine)"
                  + " also triggers a failover. safe: about 2.5 s, and pauses of up to two"
                  + " seconds are tolerated. A false positive causes leader elections, never data"
                  + " loss. Use the same value on all nodes.")
          .build();

  private static final Setting<Integer> REMOVAL_TIMEOUT_MS =
      Setting.ofInt("ritsem.cluster.removal.timeout.ms", 60_000)
          .atLeast(0)
          .documentation(
              "How long a node may be unreachable before the cluster removes it. A node that"
                  + " recovers within this time resumes without a restart. Leadership fails over"
                  + " much earlier; see ritsem.cluster.profile. An unreachable node is removed"
                  + " immediately if another node joins or leaves."
                  + " Use the same value on all nodes.")
          .build();

  public ClusterTimings {
    if (lease.plus(heartbeat).compareTo(session) >= 0) {
      throw new IllegalArgumentException(
          "a lease of %s with heartbeats every %s may outlast a session of %s"
              .formatted(lease, heartbeat, session));
    }
    if (heartbeat.multipliedBy(2).compareTo(lease) >= 0) {
      throw new IllegalArgumentException(
          "with heartbeats every %s, one late response would expire a lease of %s"
              .formatted(heartbeat, lease));
    }
  }

  public static SettingsCatalogue.Section section() {
    return new SettingsCatalogue.Section(
        "Failure detection",
        "These settings have no effect on a standalone node.",
        List.of(
            PROFILE, REMOVAL_TIMEOUT_MS, VoterReplacement.LOST_VOTER_MS, VoterPolicy.VOTERS_MIN));
  }

  /** How long a node may be unreachable before it is removed from the cluster. */
  public static Duration removalTimeout(Settings settings) {
    return Duration.ofMillis(settings.get(REMOVAL_TIMEOUT_MS));
  }

  public static ClusterTimings of(Settings settings) {
    return of(Profile.valueOf(LetterCase.upper(settings.get(PROFILE))));
  }

  public static ClusterTimings of(Profile profile) {
    return switch (profile) {
      case FAST -> ofMillis(profile, 300, 1_500, 1_000);
      case SAFE -> ofMillis(profile, 500, 2_500, 1_800);
    };
  }

  private static ClusterTimings ofMillis(
      Profile profile, long heartbeat, long session, long lease) {
    return new ClusterTimings(
        profile,
        Duration.ofMillis(heartbeat),
        Duration.ofMillis(session),
        Duration.ofMillis(lease));
  }
}
