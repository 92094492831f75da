package dev.ritsem.broker.liveness;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import java.time.Duration;

/**
 * When the controller changes the voters by itself.
 *
 * @param lostAfter how long a voter may be down until it is replaced; zero if it never is
 * @param votersMin the number of voters to grow to
 */
public record VoterPolicy(Duration lostAfter, int votersMin) {
  /** The voters change only on request. */
  public static final VoterPolicy MANUAL = new VoterPolicy(Duration.ZERO, 1);

  static final Setting<Integer> VOTERS_MIN =
      Setting.ofInt("ritsem.cluster.min.voters", 3)
          .between(1, 9)
          .documentation(
              "Once this many nodes with the controller role are running, the quorum"
                  + " automatically grows to this number of voters; 1 disables this. Use the same"
                  + " value on all nodes.")
          .build();

  public static VoterPolicy of(Settings settings) {
    return new VoterPolicy(
        Duration.ofMillis(settings.get(VoterReplacement.LOST_VOTER_MS)), settings.get(VOTERS_MIN));
  }
}
