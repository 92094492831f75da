package dev.ritsem.broker.liveness.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.liveness.ClusterTimings;
import java.time.Duration;
import java.util.Map;

/**
 * The failure detection timings of Akka Cluster. They determine when the controller moves to
 * another node and when a downed node restarts. Partition leadership is independent of them,
 * because the controller fences a silent broker earlier.
 *
 * @param quiet time without a message after which a heartbeat is requested
 * @param silence time without a message after which a member is unreachable
 * @param stable time without a change of reachability before any member is downed, or loses the
 *     controller
 * @param removal time after which an unreachable member is downed even if nothing waits for that,
 *     see {@link DowningDelay}
 */
public record MembershipTimings(
    Duration quiet, Duration silence, Duration stable, Duration removal) {
  /**
   * The interval of Akka's periodic tasks, which {@link MembershipTickScheduler} triggers on
   * demand.
   */
  private static final Duration AT_REST = Duration.ofSeconds(5);

  /** The interval of Akka's own heartbeats, which would not follow {@link WatchRule}. */
  private static final Duration NEVER = Duration.ofDays(200);

  /** The interval of Akka's gossip to a random member, a fallback for {@link GossipCore}. */
  private static final Duration RANDOM_GOSSIP = Duration.ofSeconds(30);

  /** The initial delay of Akka's periodic tasks. */
  private static final Duration AT_FIRST = Duration.ofMillis(250);

  private static final Duration STABLE = Duration.ofSeconds(1);

  public static MembershipTimings of(Settings settings) {
    Duration removal = ClusterTimings.removalTimeout(settings);
    return switch (ClusterTimings.of(settings).profile()) {
      case FAST ->
          new MembershipTimings(Duration.ofMillis(500), Duration.ofMillis(1_600), STABLE, removal);
      case SAFE ->
          new MembershipTimings(Duration.ofMillis(800), Duration.ofMillis(2_400), STABLE, removal);
    };
  }

  /**
   * The timings of a node without the controller role. Its reports down only itself, and hundreds
   * of them would swamp a voter that is slow already.
   */
  public MembershipTimings patient() {
    return new MembershipTimings(Duration.ofSeconds(4), Duration.ofSeconds(12), stable, removal);
  }

  public Config config() {
    return ConfigFactory.parseMap(
            Map.of(
                DowningByMajority.STABLE_AFTER,
                stable,
                DowningByMajority.REMOVAL_TIMEOUT,
                removal,
                "akka.cluster.gossip-interval",
                RANDOM_GOSSIP,
                "akka.cluster.leader-actions-interval",
                AT_REST,
                "akka.cluster.unreachable-nodes-reaper-interval",
                AT_REST,
                "akka.cluster.periodic-tasks-initial-delay",
                AT_FIRST))
        .withFallback(detectorConfig().atPath("akka.cluster.failure-detector"));
  }

  private Config detectorConfig() {
    return ConfigFactory.parseMap(
        Map.of(
            "implementation-class",
            MemberDetector.class.getName(),
            MemberDetector.QUIET,
            quiet,
            MemberDetector.SILENCE,
            silence,
            "heartbeat-interval",
            NEVER,
            // Akka would remove the detector of a member that drops out of a smaller ring.
            "monitored-by-nr-of-members",
            Integer.MAX_VALUE));
  }
}
