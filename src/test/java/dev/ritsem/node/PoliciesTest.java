package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The operator's policies check the requests of Kafka's clients as at Apache Kafka 4.3.1. */
@RitsemTest(
    settings = {
      "num.partitions=3",
      "policy.topics.prefix=team-",
      "create.topic.policy.class.name=dev.ritsem.node.PoliciesTest$TopicRules",
      "alter.config.policy.class.name=dev.ritsem.node.PoliciesTest$ConfigRules"
    })
@Timeout(120)
class PoliciesTest {
  private static final Queue<CreateTopicPolicy.RequestMetadata> NEW_TOPICS =
      new ConcurrentLinkedQueue<>();
  private static final Queue<AlterConfigPolicy.RequestMetadata> NEW_CONFIGS =
      new ConcurrentLinkedQueue<>();
  private static final AtomicInteger OPEN = new AtomicInteger();
  private static final CountDownLatch QUICK_CHECKED = new CountDownLatch(1);

  /** Allows topics with the configured prefix. */
  public static final class TopicRules implements CreateTopicPolicy {
    private String prefix = "";

    @Override
    public void configure(Map<String, ?> configs) {
      prefix = String.valueOf(configs.get("policy.topics.prefix"));
      OPEN.incrementAndGet();
    }

    @Override
    public void validate(CreateTopicPolicy.RequestMetadata topic) {
      NEW_TOPICS.add(topic);
      if (topic.topic().endsWith("broken")) {
        throw new IllegalStateException("a fault of the policy");
      }
      if (topic.topic().endsWith("quick")) {
        QUICK_CHECKED.countDown();
      }
      if (topic.topic().endsWith("slow")) {
        try {
          QUICK_CHECKED.await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
      if (!topic.topic().startsWith(prefix)) {
        throw new PolicyViolationException("Topics need the prefix " + prefix);
      }
    }

    @Override
    public void close() {
      OPEN.decrementAndGet();
    }
  }

  /** Allows no retention of more than a minute. */
  public static final class ConfigRules implements AlterConfigPolicy {
    @Override
    public void configure(Map<String, ?> configs) {
      OPEN.incrementAndGet();
    }

    @Override
    public void validate(AlterConfigPolicy.RequestMetadata changed) {
      NEW_CONFIGS.add(changed);
      String retention = changed.configs().get("retention.ms");
      if (retention != null && Long.parseLong(retention) > 60_000) {
        throw new PolicyViolationException("Nothing is kept for more than a minute");
      }
    }

    @Override
    public void close() {
      OPEN.decrementAndGet();
    }
  }

  @BeforeEach
  void forget() {
    NEW_TOPICS.clear();
    NEW_CONFIGS.clear();
  }

  @Test
  void newTopicsAreCheckedWithTheirDefaultsAndConfigs(@BootstrapServers String servers)
      throws Exception {
    try (Admin admin = admin(servers)) {
      NewTopic placed =
          new NewTopic("team-placed", Optional.empty(), Optional.empty())
              .configs(Map.of("retention.ms", "5"));
      NewTopic assigned = new NewTopic("team-assigned", Map.of(0, List.of(1), 1, List.of(1)));
      admin.createTopics(List.of(placed)).all().get();
      admin.createTopics(List.of(assigned)).all().get();

      assertThat(NEW_TOPICS)
          .containsExactly(
              new CreateTopicPolicy.RequestMetadata(
                  "team-placed", 3, (short) 1, null, Map.of("retention.ms", "5")),
              new CreateTopicPolicy.RequestMetadata(
                  "team-assigned", null, null, Map.of(0, List.of(1), 1, List.of(1)), Map.of()));
      assertThat(NEW_CONFIGS)
          .containsExactly(changed(topic("team-placed"), Map.of("retention.ms", "5")));
    }
  }

  @Test
  void aRefusalHarmsOnlyItsTopic(@BootstrapServers String servers) throws Exception {
    try (Admin admin = admin(servers)) {
      CreateTopicsResult results =
          admin.createTopics(
              List.of(
                  new NewTopic("team-a", 1, (short) 1),
                  new NewTopic("other", 1, (short) 1),
                  new NewTopic("team-broken", 1, (short) 1),
                  new NewTopic("team-kept", 1, (short) 1)
                      .configs(Map.of("retention.ms", "60001"))));

      result(results, "team-a").get();
      assertThatThrownBy(() -> result(results, "other").get())
          .hasCause(new PolicyViolationException("Topics need the prefix team-"));
      assertThatThrownBy(() -> result(results, "team-broken").get())
          .hasCauseInstanceOf(UnknownServerException.class);
      assertThatThrownBy(() -> result(results, "team-kept").get())
          .hasCause(new PolicyViolationException("Nothing is kept for more than a minute"));
      assertThat(admin.listTopics().names().get())
          .contains("team-a")
          .doesNotContain("other", "team-broken", "team-kept");
    }
  }

  @Test
  void validationAsksThePoliciesToo(@BootstrapServers String servers) throws Exception {
    try (Admin admin = admin(servers)) {
      assertThatThrownBy(() ->
              admin
                  .createTopics(
                      List.of(new NewTopic("other", 1, (short) 1)),
                      new CreateTopicsOptions().validateOnly(true))
                  .all()
                  .get())
          .hasCauseInstanceOf(PolicyViolationException.class);
      admin.createTopics(List.of(new NewTopic("team-valid", 1, (short) 1))).all().get();
      assertThatThrownBy(() ->
              alter(admin, topic("team-valid"), "retention.ms", "60001", /* validate= */ true))
          .hasCauseInstanceOf(PolicyViolationException.class);
    }
  }

  @Test
  void newConfigsOfAllResourcesAreChecked(@BootstrapServers String servers) throws Exception {
    try (Admin admin = admin(servers)) {
      admin.createTopics(List.of(new NewTopic("team-configs", 1, (short) 1))).all().get();
      ConfigResource brokers = new ConfigResource(ConfigResource.Type.BROKER, "");
      ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "billing");
      ConfigResource metrics = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "all");

      alter(admin, topic("team-configs"), "retention.ms", "7", /* validate= */ false);
      alter(admin, topic("team-configs"), "retention.ms", "7", /* validate= */ false);
      alter(admin, topic("team-configs"), "retention.ms", null, /* validate= */ false);
      alter(admin, brokers, "max.connections", "1000", /* validate= */ false);
      alter(admin, group, "consumer.session.timeout.ms", "50000", /* validate= */ false);
      alter(admin, metrics, "interval.ms", "60000", /* validate= */ false);
      admin.createPartitions(Map.of("team-configs", NewPartitions.increaseTo(2))).all().get();

      assertThat(NEW_CONFIGS)
          .containsExactly(
              changed(topic("team-configs"), Map.of("retention.ms", "7")),
              changed(topic("team-configs"), Map.of()),
              changed(topic("team-configs"), Collections.singletonMap("retention.ms", null)),
              changed(brokers, Map.of("max.connections", "1000")),
              changed(group, Map.of("consumer.session.timeout.ms", "50000")),
              changed(metrics, Map.of("interval.ms", "60000")));
      assertThat(NEW_TOPICS).as("new partitions are not checked").hasSize(1);
    }
  }

  @Test
  void otherRequestsDoNotWaitForASlowPolicy(@BootstrapServers String servers) throws Exception {
    // The responses on one connection are in order.
    try (Admin admin = admin(servers);
        Admin other = admin(servers)) {
      other.describeCluster().nodes().get();
      var slow = admin.createTopics(List.of(new NewTopic("team-slow", 1, (short) 1))).all();
      other.createTopics(List.of(new NewTopic("team-quick", 1, (short) 1))).all().get();

      // Its policy has returned only after the other request was checked.
      slow.get();
    }
  }

  @Test
  void theClassesAreClosedWithTheNode(RitsemCluster cluster) {
    assertThat(OPEN).hasValue(2);

    cluster.stopNode(1);
    assertThat(OPEN).hasValue(0);
  }

  private static KafkaFuture<Void> result(CreateTopicsResult results, String topic) {
    return Objects.requireNonNull(results.values().get(topic));
  }

  /** Null resets the config. */
  private static void alter(
      Admin admin, ConfigResource resource, String name, @Nullable String value, boolean validate)
      throws Exception {
    AlterConfigOp operation =
        new AlterConfigOp(new ConfigEntry(name, value), value == null ? OpType.DELETE : OpType.SET);
    admin
        .incrementalAlterConfigs(
            Map.of(resource, List.of(operation)), new AlterConfigsOptions().validateOnly(validate))
        .all()
        .get();
  }

  private static ConfigResource topic(String name) {
    return new ConfigResource(ConfigResource.Type.TOPIC, name);
  }

  private static AlterConfigPolicy.RequestMetadata changed(
      ConfigResource resource, Map<String, String> configs) {
    return new AlterConfigPolicy.RequestMetadata(resource, configs);
  }

  private static Admin admin(String servers) {
    return Admin.create(Map.of("bootstrap.servers", servers));
  }
}
