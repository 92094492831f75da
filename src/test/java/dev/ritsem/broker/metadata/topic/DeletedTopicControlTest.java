package dev.ritsem.broker.metadata.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.TransactionEnd;
import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.RecordLoss;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.ElectionSettings;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicPurged;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicSoftDeleted;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.MarkerOfPartition;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PartitionInEpoch;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PurgeTopics;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.RecordMarkers;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.SettleDeletions;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.UndeleteTopic;
import dev.ritsem.broker.metadata.topic.PartitionDeletion.MissedMarker;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeletedTopicControlTest {
  private static final BrokerId B0 = new BrokerId(0);
  private static final BrokerId B1 = new BrokerId(1);
  private static final BrokerId B2 = new BrokerId(2);
  private static final long DAY_MS = 86_400_000;

  private ClusterFixture cluster = ClusterFixture.ofBrokers(3);

  @Test
  void anUndeletedTopicHasItsIdAndConfigsAndANewLeaderEpoch() {
    TopicImage topic = cluster.assigned("t", 0, 1, 2);
    cluster.image =
        cluster.image.apply(
            new TopicConfigsChanged(topic.id(), Map.of("retention.ms", "5"), Set.of()));
    delete(topic);
    assertThat(TopicsImage.of(cluster.image).all()).isEmpty();
    assertThat(deleted(topic).purgeAtMs() - deleted(topic).deletedAtMs()).isEqualTo(DAY_MS);

    assertThat(undelete(topic)).as("aborts transactions").isFalse();

    assertThat(cluster.topic("t").id()).isEqualTo(topic.id());
    assertThat(cluster.topic("t").configs()).containsEntry("retention.ms", "5");
    assertThat(partition().isr()).containsExactly(B0, B1, B2);
    assertThat(partition().leader()).isEqualTo(B0);
    assertThat(partition().leaderEpoch()).isEqualTo(2);
    assertThat(DeletedTopicsImage.of(cluster.image)).isEqualTo(DeletedTopicsImage.EMPTY);
    assertThat(cluster.core.decide(cluster.image, new UndeleteTopic(topic.id())).events())
        .as("repeated")
        .isEmpty();
  }

  @Test
  void aBrokerThatHasCrashedMeanwhileDoesNotLead() {
    TopicImage topic = cluster.assigned("t", 0, 1, 2);
    delete(topic);
    crash(0);
    assertThat(deleted(topic).topic().leader(0)).isNull();

    undelete(topic);

    assertThat(partition().leader()).isEqualTo(B1);
    assertThat(partition().isr()).containsExactly(B1, B2);
  }

  @Test
  void aBrokerThatIsDownDelaysNoUndelete() {
    TopicImage topic = cluster.assigned("t", 0, 1, 2);
    delete(topic);
    cluster.fence(0);

    undelete(topic);

    assertThat(partition().leader()).isEqualTo(B1);
  }

  @Test
  void logsAreComparedIfAllBrokersHaveCrashed() {
    TopicImage topic = cluster.assigned("t", 0, 1, 2);
    delete(topic);
    List.of(0, 1, 2).forEach(this::crash);

    undelete(topic);

    assertThat(partition().leader()).isNull();
    assertThat(partition().awaitedReplicas(cluster.image)).containsExactly(B0, B1, B2);
  }

  @Test
  void anUnregisteredBrokerHasNoCopy() {
    TopicImage topic = cluster.assigned("t", 0, 1);
    delete(topic);

    cluster.commit(cluster.core.decide(cluster.image, new UnregisterBroker(B0)));

    assertThat(deleted(topic).copies(BrokersImage.of(cluster.image))).containsExactly(List.of(B1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.b", "a_b"})
  void theNameMustBeFree(String successor) {
    TopicImage topic = cluster.assigned("a.b", 0);
    delete(topic);
    cluster.assigned(successor, 0);

    assertThatThrownBy(() -> undelete(topic))
        .hasMessageContaining("'%s' has been created since".formatted(successor));
  }

  @Test
  void transactionsAreAbortedIfTheNameWasReused() {
    TopicImage topic = cluster.assigned("t", 0);
    delete(topic);
    delete(cluster.assigned("t", 0));

    assertThat(undelete(topic)).isTrue();

    assertThat(partition().deletion().abortsBeforeEpoch()).isEqualTo(1);
    assertThat(DeletedTopicsImage.of(cluster.image).findLast("t")).isNull();
  }

  @Test
  void markersAreKeptUntilTheLeaderHasCommittedThem() {
    TopicImage topic = cluster.assigned("t", 0);
    delete(topic);
    record(topic, 7);
    record(topic, 7);
    assertThat(DeletedTopicsImage.of(cluster.image).missing(new TopicPartition("t", 0), marker(7)))
        .isNull();
    undelete(topic);
    record(topic, 8);
    assertThat(partition().deletion().markers()).containsExactly(MissedMarker.of(marker(7), 1));

    settle(topic, partition().leaderEpoch() - 1);
    assertThat(partition().deletion().isSettled()).as("by an earlier leader").isFalse();
    settle(topic, partition().leaderEpoch());
    assertThat(partition().recovery().deletion()).isEqualTo(PartitionDeletion.SETTLED);
  }

  @Test
  void aPartitionWithTooManyMarkersAbortsTheOtherTransactions() {
    TopicImage topic = cluster.assigned("t", 0);
    delete(topic);
    IntStream.range(0, MissedMarkers.PER_PARTITION_MAX + 5)
        .forEach(producer -> record(topic, producer));

    assertThat(undelete(topic)).isTrue();
    assertThat(partition().deletion().markers()).hasSize(MissedMarkers.PER_PARTITION_MAX);
  }

  @Test
  void oneUserCannotUseUpTheRoomForMarkers() {
    TopicImage topic = cluster.created("t", MissedMarkers.IN_CLUSTER_MAX / 4, 1);
    delete(topic);
    for (int producer = 0; producer < 3; producer++) {
      assertThat(deleted(topic).abortsTransactions()).isFalse();
      record(topic, producer);
    }
    assertThat(deleted(topic).abortsTransactions()).isTrue();

    TopicImage other = cluster.assigned("other", 0);
    delete(other, "b");
    record(other, 7);
    assertThat(deleted(other).abortsTransactions()).isFalse();
  }

  @Test
  void aPurgedTopicCannotReturnAndAnExistingOneIsNotPurged() {
    TopicImage gone = cluster.assigned("gone", 0);
    TopicImage stays = cluster.assigned("t", 0);
    delete(gone);

    int purged =
        cluster.commit(
            cluster.core.decide(
                cluster.image, new PurgeTopics(List.of(gone.id(), gone.id(), stays.id()))));

    assertThat(purged).isOne();
    assertThat(cluster.topic("t")).isEqualTo(stays);
    assertThatThrownBy(() -> undelete(gone)).hasMessageContaining("may have been purged");
  }

  @Test
  void onlyTopicsWhoseTimeIsOverArePurged() {
    TopicImage old = cluster.assigned("old", 0);
    cluster.image = cluster.image.apply(new TopicSoftDeleted(old.id(), "a", 0, DAY_MS));
    delete(cluster.assigned("t", 0));

    assertThat(cluster.eventsOf(DeletedTopicControl.PURGE_EXPIRED))
        .containsExactly(new TopicPurged(old.id()));
  }

  @Test
  void withoutARetentionATopicIsGoneAtOnce() {
    cluster = ClusterFixture.ofBrokers(1, settings(0, 1 << 20));

    delete(cluster.assigned("t", 0));

    assertThat(DeletedTopicsImage.of(cluster.image).all()).isEmpty();
  }

  @Test
  void aUserWhoDeletesManyTopicsDisplacesOnlyTheirOwn() {
    cluster = ClusterFixture.ofBrokers(1, settings(DAY_MS, 10_000));
    TopicImage valuable = cluster.assigned("valuable", 0);
    delete(valuable, "User:a");

    IntStream.range(0, 100).forEach(number -> delete(cluster.assigned("t" + number, 0), "User:b"));

    assertThat(DeletedTopicsImage.of(cluster.image).weightBytes()).isBetween(5_000L, 10_000L);
    assertThat(DeletedTopicsImage.of(cluster.image).all())
        .extracting(DeletedTopic::name)
        .contains("valuable", "t99");
  }

  @Test
  void aTopicAboveTheLimitIsKeptAllTheSame() {
    cluster = ClusterFixture.ofBrokers(1, settings(DAY_MS, 1_000));
    TopicImage wide = cluster.created("t", 100, 1);

    delete(wide);

    assertThat(DeletedTopicsImage.of(cluster.image).contains(wide.id())).isTrue();
  }

  @Test
  void aProtectedTopicIsNotDeleted() {
    TopicImage topic = cluster.assigned("t", 0);
    cluster.image =
        cluster.image.apply(
            new TopicConfigsChanged(
                topic.id(), Map.of(TopicSettings.DELETION_PROTECTION.name(), "true"), Set.of()));

    assertThat(delete(topic, "a").error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(TopicsImage.of(cluster.image).find("t")).isNotNull();
  }

  private static ControllerSettings settings(long retentionMs, long bytesMax) {
    return new ControllerSettings(
        1, 1, true, retentionMs, bytesMax, 1_000, ElectionSettings.of(Settings.defaults()));
  }

  private void delete(TopicImage topic) {
    assertThat(delete(topic, "a").succeeded()).isTrue();
  }

  private TopicResult delete(TopicImage topic, String account) {
    return cluster
        .commit(
            cluster.core.decide(
                cluster.image, new DeleteTopics(List.of(TopicRef.of(topic.id())), null, account)))
        .getFirst();
  }

  private boolean undelete(TopicImage topic) {
    return cluster
        .commit(cluster.core.decide(cluster.image, new UndeleteTopic(topic.id())))
        .abortsTransactions();
  }

  private void crash(int broker) {
    cluster.fence(broker);
    cluster.unfence(cluster.commit(cluster.restarted(broker, RecordLoss.SOME)));
  }

  private void record(TopicImage topic, long producerId) {
    List<MarkerOfPartition> markers =
        IntStream.range(0, topic.partitions().size())
            .mapToObj(number ->
                new MarkerOfPartition(new PartitionRef(topic.id(), number), marker(producerId)))
            .toList();
    cluster.commit(cluster.core.decide(cluster.image, new RecordMarkers(markers)));
  }

  private void settle(TopicImage topic, int leaderEpoch) {
    cluster.commit(
        cluster.core.decide(
            cluster.image,
            new SettleDeletions(
                List.of(new PartitionInEpoch(new PartitionRef(topic.id(), 0), leaderEpoch)))));
  }

  private static TransactionEnd marker(long producerId) {
    return new TransactionEnd(producerId, (short) 1, 0, /* committed= */ true, (short) 2);
  }

  private DeletedTopic deleted(TopicImage topic) {
    return DeletedTopicsImage.of(cluster.image).require(topic.id());
  }

  private PartitionRegistration partition() {
    return cluster.topic("t").partitions().getFirst();
  }
}
