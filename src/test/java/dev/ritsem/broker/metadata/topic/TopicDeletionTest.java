package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.ElectionSettings;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.MutationClient;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metadata.quota.QuotaKey;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopicDeletionTest {
  private final ClusterFixture cluster = ClusterFixture.ofBrokers(1);

  @Test
  void deletesByNameAndById() {
    TopicImage a = cluster.created("a", 1, 1);
    TopicImage b = cluster.created("b", 1, 1);

    List<TopicResult> results = delete(TopicRef.named("a"), TopicRef.of(b.id()));

    assertThat(results).extracting(TopicResult::name).containsExactly("a", "b");
    assertThat(results).extracting(TopicResult::id).containsExactly(a.id(), b.id());
    assertThat(results).allMatch(TopicResult::succeeded);
    assertThat(TopicsImage.of(cluster.image).all()).isEmpty();
    assertThat(TopicsImage.of(cluster.image).find(b.id())).isNull();
  }

  @Test
  void theTopicOfTheSchemaRegistryIsProtected() {
    TopicImage schemas = cluster.created(SystemTopics.SCHEMAS, 1, 1);

    assertThat(schemas.configs()).containsEntry("cleanup.policy", "compact");
    assertThat(delete(TopicRef.of(schemas.id())))
        .extracting(TopicResult::error)
        .containsExactly(ErrorCode.POLICY_VIOLATION);
    assertThatThrownBy(() ->
            SchemasTopic.checkConfigs(schemas.name(), Map.of("cleanup.policy", "compact,delete")))
        .hasMessageContaining("must not expire");

    Map<String, String> prepared =
        Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");
    SchemasTopic.checkConfigs(schemas.name(), prepared);
    cluster.image = cluster.image.apply(new TopicConfigsChanged(schemas.id(), prepared, Set.of()));
    assertThat(delete(TopicRef.of(schemas.id()))).allMatch(TopicResult::succeeded);
  }

  @Test
  void missingTopicsAreReported() {
    TopicId unknown = new TopicId(5, 5);

    assertThat(delete(TopicRef.named("a"), TopicRef.of(unknown)))
        .containsExactly(
            TopicResult.failure(
                "a",
                TopicId.ZERO,
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                "This server does not host this topic-partition."),
            TopicResult.failure(
                null,
                unknown,
                ErrorCode.UNKNOWN_TOPIC_ID,
                "This server does not host this topic ID."));
  }

  @Test
  void theIdOfADeletedTopicDoesNotAffectItsSuccessor() {
    TopicId earlier = cluster.created("a", 1, 1).id();
    delete(TopicRef.named("a"));
    cluster.created("a", 1, 1);

    assertThat(delete(TopicRef.of(earlier)))
        .extracting(TopicResult::error)
        .containsExactly(ErrorCode.UNKNOWN_TOPIC_ID);
    assertThat(TopicsImage.of(cluster.image).find("a")).isNotNull();
  }

  @Test
  void rejectsATopicWithoutOrWithTwoIdentifiers() {
    TopicImage a = cluster.created("a", 1, 1);

    assertThat(delete(new TopicRef(null, TopicId.ZERO), new TopicRef("a", a.id())))
        .extracting(TopicResult::message)
        .containsExactly(
            "Neither topic name nor id were specified.",
            "You may not specify both topic name and topic id.");
    assertThat(TopicsImage.of(cluster.image).find("a")).isNotNull();
  }

  @Test
  void refusesToDeleteTwiceInOneRequest() {
    TopicImage a = cluster.created("a", 1, 1);

    assertThat(delete(TopicRef.named("a"), TopicRef.named("a"), TopicRef.named("a")))
        .extracting(TopicResult::message)
        .containsExactly("Duplicate topic name.");
    assertThat(delete(TopicRef.of(a.id()), TopicRef.of(a.id())))
        .extracting(TopicResult::message)
        .containsExactly("Duplicate topic id.");
    assertThat(delete(TopicRef.named("a"), TopicRef.of(a.id())))
        .extracting(TopicResult::id, TopicResult::message)
        .containsExactly(
            tuple(a.id(), "The provided topic name maps to an ID that was already supplied."));
    assertThat(TopicsImage.of(cluster.image).find("a")).isNotNull();
  }

  @Test
  void rejectsARequestWithTooManyTopics() {
    TopicRef[] topics = Collections.nCopies(50_001, TopicRef.named("a")).toArray(TopicRef[]::new);

    assertThatThrownBy(() -> delete(topics))
        .isInstanceOfSatisfying(
            WireException.class,
            refusal -> assertThat(refusal.error()).isEqualTo(ErrorCode.POLICY_VIOLATION));
  }

  @Test
  void rejectsAllTopicsIfDeletionIsDisabled() {
    ClusterFixture fixed =
        new ClusterFixture(
            new ControllerSettings(
                1, 1, false, 86_400_000, 2 << 20, 1_000, ElectionSettings.of(Settings.defaults())),
            1);
    fixed.start(0, null);
    fixed.created("a", 1, 1);

    assertThatThrownBy(() ->
            fixed.core.decide(fixed.image, new DeleteTopics(List.of(TopicRef.named("a")), null)))
        .isInstanceOfSatisfying(
            WireException.class,
            e -> assertThat(e.error()).isEqualTo(ErrorCode.TOPIC_DELETION_DISABLED))
        .hasMessage("Topic deletion is disabled.");
  }

  @Test
  void theNumberOfDeletedPartitionsPerRequestIsLimited() {
    List<NewTopic> topics =
        IntStream.range(0, RequestLimits.EVENTS_MAX)
            .mapToObj(i -> new NewTopic("t" + i, 1, 1, Map.of()))
            .toList();
    cluster.commit(cluster.core.decide(cluster.image, new CreateTopics(topics, false)));
    cluster.created("one-more", 1, 1);
    List<TopicRef> all =
        TopicsImage.of(cluster.image).all().stream().map(topic -> TopicRef.of(topic.id())).toList();

    assertThatThrownBy(() -> cluster.core.decide(cluster.image, new DeleteTopics(all, null)))
        .isInstanceOfSatisfying(
            WireException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.POLICY_VIOLATION));
    cluster.commit(
        cluster.core.decide(cluster.image, new DeleteTopics(all.subList(1, all.size()), null)));
    assertThat(TopicsImage.of(cluster.image).size()).isEqualTo(1);
  }

  @Test
  void theTopicOfRemoteSegmentsStaysAsLongAsThereAreAny() {
    cluster.created("__remote_log_metadata", 1, 1);
    TopicImage orders = cluster.created("orders", 1, 1);
    cluster.commit(
        new ControllerResult<>(
            List.of(
                new TopicEvent.TopicConfigsChanged(
                    orders.id(), Map.of("remote.storage.enable", "true"), Set.of())),
            ""));

    TopicResult refused = delete(TopicRef.named("__remote_log_metadata")).get(0);
    assertThat(refused.error()).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(refused.message()).contains("topic orders");

    assertThat(delete(TopicRef.named("orders"))).allMatch(TopicResult::succeeded);
    assertThat(delete(TopicRef.named("__remote_log_metadata"))).noneMatch(TopicResult::succeeded);

    cluster.apply(new DeletedTopicEvent.TopicPurged(orders.id()));
    assertThat(delete(TopicRef.named("__remote_log_metadata"))).allMatch(TopicResult::succeeded);
  }

  @Test
  void deletedPartitionsCountAgainstTheMutationQuota() {
    cluster.created("large", 100, 1);
    cluster.created("next", 1, 1);
    cluster.apply(
        new ClientQuotasChanged(
            new QuotaEntity("alice", null, null),
            Map.of(QuotaKey.CONTROLLER_MUTATION_RATE.text(), 0.01),
            List.of()));
    DeleteTopics request =
        new DeleteTopics(
            List.of(TopicRef.named("large"), TopicRef.named("next")),
            new MutationClient("alice", "app", true));

    assertThat(cluster.core.decide(cluster.image, request).reply())
        .extracting(TopicResult::error)
        .containsExactly(ErrorCode.NONE, ErrorCode.THROTTLING_QUOTA_EXCEEDED);
  }

  private List<TopicResult> delete(TopicRef... topics) {
    return cluster.commit(
        cluster.core.decide(cluster.image, new DeleteTopics(List.of(topics), null)));
  }
}
