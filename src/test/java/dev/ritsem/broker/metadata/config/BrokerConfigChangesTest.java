package dev.ritsem.broker.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigRequest.AlterBrokerConfigs;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.server.delivery.DeadLetterTopics;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.RetainedHeap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The controller takes configs for any broker ID, also while the nodes are short of memory. */
class BrokerConfigChangesTest {
  private static final ConfigOperation SHORT = ConfigOperation.set("num.io.threads", "1");
  private static final ConfigOperation LONG =
      ConfigOperation.set(DeadLetterTopics.PREFIX.name(), "p".repeat(32_000));

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);
  private final BrokerConfigChanges changes =
      new BrokerConfigChanges(
          new DynamicBrokerSettings(
              Stream.concat(LogSettings.all().stream(), Stream.of(DeadLetterTopics.PREFIX))
                  .toList()));

  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyBrokersReachTheLimitQuickly() {
    List<ErrorCode> errors = alter(0, 10_000, SHORT);

    assertThat(errors.subList(0, 1_000)).containsOnly(ErrorCode.NONE);
    assertThat(errors).endsWith(ErrorCode.POLICY_VIOLATION);
    assertThat(RetainedHeap.of(BrokerConfigsImage.of(cluster.image))).isLessThan(3_000_000);
  }

  @Test
  void longValuesReachTheLimitAndDeletingThemMakesRoom() {
    alter(0, 50, LONG);
    assertThat(alter(50, 100, LONG)).endsWith(ErrorCode.POLICY_VIOLATION);
    assertThat(RetainedHeap.of(BrokerConfigsImage.of(cluster.image))).isLessThan(3_000_000);

    assertThat(alter(0, 100, ConfigOperation.delete(LONG.key()))).containsOnly(ErrorCode.NONE);
    assertThat(alter(100, 101, LONG)).containsExactly(ErrorCode.NONE);
  }

  @Test
  void aRequestWithTooMuchTextOrTooManyBrokersIsNotSent() {
    assertThatThrownBy(request(0, 70, LONG)::checkSize).hasMessageContaining("excessively large");
    assertThatThrownBy(request(0, 50_001, SHORT)::checkSize)
        .hasMessageContaining("excessively large");
  }

  /** The description of every topic has a copy of this default. */
  @Test
  void theCleanupPolicyIsStoredWithoutRepetitions() {
    alter(0, 1, ConfigOperation.set("log.cleanup.policy", "delete,".repeat(20) + "compact"));

    assertThat(BrokerConfigsImage.of(cluster.image).value(new BrokerId(0), "log.cleanup.policy"))
        .isEqualTo("delete,compact");
  }

  /** The controller applies the rule, and may move to a node with another value. */
  @Test
  void theMinimumOfRacksIsTheSameOnAllNodes() {
    String name = LogSettings.MIN_INSYNC_RACKS.name();
    ConfigOperation two = ConfigOperation.set(name, "2");

    assertThat(alter(0, 1, two)).containsExactly(ErrorCode.INVALID_REQUEST);
    assertThat(changes.after(cluster.image, new BrokerConfigAlteration(null, List.of(two), false)))
        .containsEntry(name, "2");
    assertThatThrownBy(() -> NodeSettings.of(Map.of(name, "2")))
        .hasMessageContaining("--broker-defaults --add-config ritsem.min.insync.racks=2");
  }

  private List<ErrorCode> alter(int from, int to, ConfigOperation operation) {
    return cluster
        .commit(
            changes.alter(
                cluster.image,
                request(from, to, operation).alterations(),
                false,
                PolicyVerdicts.ALLOWED))
        .stream()
        .map(BrokerConfigResult::error)
        .toList();
  }

  private static AlterBrokerConfigs request(int from, int to, ConfigOperation operation) {
    return new AlterBrokerConfigs(
        IntStream.range(from, to)
            .mapToObj(id -> new BrokerConfigAlteration(new BrokerId(id), List.of(operation), false))
            .toList(),
        false);
  }
}
