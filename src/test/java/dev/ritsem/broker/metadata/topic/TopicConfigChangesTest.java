package dev.ritsem.broker.metadata.topic;

import static dev.ritsem.broker.metadata.config.ConfigAlteration.incremental;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TopicConfigChangesTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);

  @BeforeEach
  void createTopic() {
    cluster.create(
        new NewTopic("a", 1, 1, Map.of("retention.ms", "1", "cleanup.policy", "delete")));
  }

  @Test
  void setsAndDeletesSingleKeys() {
    assertThat(alter(op("min.insync.replicas", OperationType.SET, "2")).error())
        .isEqualTo(ErrorCode.NONE);
    assertThat(alter(op("retention.ms", OperationType.DELETE, null)).error())
        .isEqualTo(ErrorCode.NONE);

    assertThat(cluster.topic("a").configs())
        .isEqualTo(Map.of("cleanup.policy", "delete", "min.insync.replicas", "2"));
  }

  @Test
  void addsAndRemovesListMembers() {
    alter(op("cleanup.policy", OperationType.APPEND, "compact"));
    assertThat(cluster.topic("a").configs()).containsEntry("cleanup.policy", "delete,compact");

    alter(op("cleanup.policy", OperationType.APPEND, "compact,delete"));
    assertThat(cluster.topic("a").configs()).containsEntry("cleanup.policy", "delete,compact");

    alter(op("cleanup.policy", OperationType.SUBTRACT, "delete"));
    assertThat(cluster.topic("a").configs()).containsEntry("cleanup.policy", "compact");
  }

  @Test
  void addsMembersToTheDefaultList() {
    alter(op("cleanup.policy", OperationType.DELETE, null));

    alter(op("cleanup.policy", OperationType.APPEND, "compact"));

    assertThat(cluster.topic("a").configs()).containsEntry("cleanup.policy", "delete,compact");
  }

  @Test
  void rejectsAddingMembersToOtherTypes() {
    assertRefused(
        ErrorCode.INVALID_CONFIG,
        "Can't APPEND to key retention.ms because its type is not LIST.",
        op("retention.ms", OperationType.APPEND, "1"));
    assertRefused(
        ErrorCode.INVALID_CONFIG,
        "Can't SUBTRACT to key unknown because its type is not LIST.",
        op("unknown", OperationType.SUBTRACT, "1"));
  }

  @Test
  void appliesAllOperationsOnATopicOrNone() {
    assertRefused(
        ErrorCode.INVALID_CONFIG,
        "Unknown topic config name: colour",
        op("retention.ms", OperationType.SET, "7"),
        op("colour", OperationType.SET, "red"));
  }

  @Test
  void refusesValuesThatDoNotPass() {
    assertRefused(
        ErrorCode.INVALID_CONFIG,
        "Invalid value soon for configuration retention.ms",
        op("retention.ms", OperationType.SET, "soon"));
  }

  @Test
  void aMessageLeavesOutTheMiddleOfALongValue() {
    TopicResult result = alter(op("retention.ms", OperationType.SET, "x".repeat(330_000)));

    assertThat(result.error()).isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(result.message())
        .hasSizeLessThanOrEqualTo(1_000)
        .startsWith("Invalid value xxx")
        .endsWith("xxx for configuration retention.ms");
  }

  @Test
  void refusesMissingValuesAndRepeatedKeys() {
    assertRefused(
        ErrorCode.INVALID_REQUEST,
        "Null value not supported for : retention.ms",
        op("retention.ms", OperationType.SET, null));
    assertRefused(
        ErrorCode.INVALID_REQUEST,
        "Error due to duplicate config keys",
        op("retention.ms", OperationType.SET, "1"),
        op("retention.ms", OperationType.DELETE, null));
  }

  @Test
  void deletingAMissingConfigChangesNothing() {
    long before = cluster.image.version();

    assertThat(alter(op("min.insync.replicas", OperationType.DELETE, null)).error())
        .isEqualTo(ErrorCode.NONE);

    assertThat(cluster.image.version()).isEqualTo(before);
  }

  @Test
  void rejectsMissingAndDuplicateTopics() {
    List<TopicResult> results =
        cluster.commit(
            cluster.core.decide(
                cluster.image,
                new AlterTopicConfigs(
                    List.of(
                        incremental("b", List.of(ConfigOperation.set("retention.ms", "1"))),
                        incremental("a", List.of(ConfigOperation.set("retention.ms", "8"))),
                        incremental("a", List.of(ConfigOperation.set("retention.ms", "9"))),
                        incremental("", List.of())),
                    false)));

    assertThat(results)
        .extracting(TopicResult::message)
        .containsExactly(
            "The topic 'b' does not exist.",
            "Each resource must appear at most once.",
            "Each resource must appear at most once.",
            "Default topic resources are not allowed.");
    assertThat(results.get(0).error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(cluster.topic("a").configs()).containsEntry("retention.ms", "1");
  }

  @Test
  void theOlderRequestReplacesAllConfigs() {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new AlterTopicConfigs(
                List.of(
                    new ConfigAlteration(
                        "a", List.of(ConfigOperation.set("min.insync.replicas", "1")), true)),
                false)));

    assertThat(cluster.topic("a").configs()).isEqualTo(Map.of("min.insync.replicas", "1"));
  }

  @Test
  void validationAloneChangesNothing() {
    TopicResult result =
        cluster
            .commit(
                cluster.core.decide(
                    cluster.image,
                    new AlterTopicConfigs(
                        List.of(
                            incremental("a", List.of(ConfigOperation.set("retention.ms", "9")))),
                        true)))
            .get(0);

    assertThat(result.error()).isEqualTo(ErrorCode.NONE);
    assertThat(cluster.topic("a").configs()).containsEntry("retention.ms", "1");
  }

  @Test
  void theSizeOfConfigsPerRequestIsLimited() {
    String huge = "1".repeat(RequestLimits.TEXT_CHARS_MAX);
    List<ConfigAlteration> alterations =
        List.of(incremental("a", List.of(ConfigOperation.set("retention.ms", huge))));

    assertThatThrownBy(
            () -> cluster.core.decide(cluster.image, new AlterTopicConfigs(alterations, false)))
        .isInstanceOfSatisfying(
            WireException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.POLICY_VIOLATION));
    List<NewTopic> topics = List.of(new NewTopic("b", 1, 1, Map.of("retention.ms", huge)));
    assertThatThrownBy(() -> cluster.core.decide(cluster.image, new CreateTopics(topics, false)))
        .isInstanceOf(WireException.class);
  }

  @Test
  void theLargeConfigsOfAllTopicsHaveALimit() {
    Map<String, @Nullable String> large = Map.of("many.members", "m".repeat(300_000));
    List<ErrorCode> errors =
        IntStream.range(0, 60)
            .mapToObj(i -> new CreateTopics(List.of(new NewTopic("t" + i, 1, 1, large)), false))
            .map(request ->
                cluster.commit(cluster.core.decide(cluster.image, request)).get(0).error())
            .toList();

    assertThat(errors).startsWith(ErrorCode.NONE).endsWith(ErrorCode.POLICY_VIOLATION);
    assertThat(alter(op("retention.ms", OperationType.SET, "1000")).error())
        .isEqualTo(ErrorCode.NONE);
  }

  @Test
  void theConfigsOfATopicCannotExceedTheSizeOfAWrite() {
    String list = "m".repeat(EventWrites.BYTES_MAX / 2);

    assertThat(alter(op("many.members", OperationType.SET, list)).error())
        .isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(cluster.topic("a").configs()).doesNotContainKey("many.members");
  }

  @Test
  void listsCannotTogetherGrowBeyondTheTextOfARequest() {
    String list = "m".repeat(30_000);
    List<ConfigAlteration> appends = new ArrayList<>();
    while (appends.size() * list.length() <= RequestLimits.TEXT_CHARS_MAX) {
      NewTopic topic = new NewTopic("t" + appends.size(), 1, 1, Map.of("many.members", list));
      cluster.commit(cluster.core.decide(cluster.image, new CreateTopics(List.of(topic), false)));
      appends.add(
          incremental(topic.name(), List.of(op("many.members", OperationType.APPEND, "n"))));
    }

    assertThatThrownBy(() -> alter(appends)).hasMessageContaining("excessively large");
    assertThat(cluster.topic("t0").configs()).containsEntry("many.members", list);
    assertThat(alter(appends.subList(0, 2)))
        .extracting(TopicResult::error)
        .containsOnly(ErrorCode.NONE);
  }

  private static ConfigOperation op(String key, OperationType type, @Nullable String value) {
    return new ConfigOperation(key, type, value);
  }

  private TopicResult alter(ConfigOperation... operations) {
    return alter(List.of(incremental("a", List.of(operations)))).get(0);
  }

  private List<TopicResult> alter(List<ConfigAlteration> alterations) {
    return cluster.commit(
        cluster.core.decide(cluster.image, new AlterTopicConfigs(alterations, false)));
  }

  private void assertRefused(ErrorCode error, String message, ConfigOperation... operations) {
    Map<String, String> before = cluster.topic("a").configs();
    TopicResult result = alter(operations);
    assertThat(result.error()).isEqualTo(error);
    assertThat(result.message()).isEqualTo(message);
    assertThat(cluster.topic("a").configs()).isEqualTo(before);
  }
}
