package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import java.time.Duration;
import java.util.List;

/**
 * The settings of automatic leader elections.
 *
 * @param autoBalance whether leadership returns to preferred replicas automatically
 * @param balanceInterval the interval of these checks
 * @param imbalancePercentage the tolerated share of a broker's preferred partitions with another
 *     leader
 * @param leaderlessInterval the interval of checks whether partitions without a leader can get one
 *     by an unclean election
 */
public record ElectionSettings(
    boolean autoBalance,
    Duration balanceInterval,
    int imbalancePercentage,
    Duration leaderlessInterval) {
  public static final Setting<Boolean> AUTO_LEADER_REBALANCE_ENABLE =
      Setting.ofBoolean("auto.leader.rebalance.enable", true)
          .documentation("Whether the controller periodically elects the preferred leaders.")
          .build();

  public static final Setting<Integer> LEADER_IMBALANCE_CHECK_INTERVAL =
      Setting.ofInt("leader.imbalance.check.interval.seconds", 300)
          .atLeast(1)
          .unit("s")
          .documentation("How often the controller checks whether to elect preferred leaders.")
          .build();

  public static final Setting<Integer> LEADER_IMBALANCE_PER_BROKER_PERCENTAGE =
      Setting.ofInt("leader.imbalance.per.broker.percentage", 0)
          .between(0, 100)
          .unit("%")
          .documentation(
              "Leader imbalance that triggers a preferred leader election: the percentage of a"
                  + " broker's preferred partitions that other brokers lead. Kafka 4 behaves as"
                  + " if this were 0.")
          .build();

  public static final Setting<Integer> UNCLEAN_ELECTION_INTERVAL =
      Setting.ofInt("unclean.leader.election.interval.ms", 300_000)
          .atLeast(1)
          .documentation(
              "How often unclean leader election is attempted for leaderless partitions.")
          .build();

  public static final List<Setting<?>> ALL =
      List.of(
          AUTO_LEADER_REBALANCE_ENABLE,
          LEADER_IMBALANCE_CHECK_INTERVAL,
          LEADER_IMBALANCE_PER_BROKER_PERCENTAGE,
          UNCLEAN_ELECTION_INTERVAL);

  public static ElectionSettings of(Settings settings) {
    return new ElectionSettings(
        settings.get(AUTO_LEADER_REBALANCE_ENABLE),
        Duration.ofSeconds(settings.get(LEADER_IMBALANCE_CHECK_INTERVAL)),
        settings.get(LEADER_IMBALANCE_PER_BROKER_PERCENTAGE),
        Duration.ofMillis(settings.get(UNCLEAN_ELECTION_INTERVAL)));
  }
}
