package dev.ritsem.broker.metadata.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.config.ConfigAlteration;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.controller.ClusterFixture;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.link.LinkRequest.ChangeLinkState;
import dev.ritsem.broker.metadata.link.LinkRequest.CreateLink;
import dev.ritsem.broker.metadata.link.LinkRequest.DeleteLink;
import dev.ritsem.broker.metadata.link.LinkRequest.FollowSource;
import dev.ritsem.broker.metadata.link.LinkRequest.RefusedTopic;
import dev.ritsem.broker.metadata.link.LinkRequest.SourceTopic;
import dev.ritsem.broker.metadata.link.LinkRequest.StopMirror;
import dev.ritsem.broker.metadata.producer.ProducerIdRequest.ReserveProducerIds;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.PurgeTopics;
import dev.ritsem.broker.metadata.topic.DeletedTopicRequest.UndeleteTopic;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.MirrorTopics.Shape;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.LinkState;
import dev.ritsem.wire.calls.Original;
import dev.ritsem.wire.protocol.WireIds;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The controller's decisions about links. */
class LinkControlTest {
  private static final LinkDefinition EAST =
      new LinkDefinition("east", "kafka:9092", "", ".*", ".*", "", 0, false, false);
  private static final TopicId SOURCE_ID = new TopicId(7, 7);

  private final ClusterFixture cluster = ClusterFixture.ofBrokers(2);

  @BeforeEach
  void createLink() {
    ask(new CreateLink(EAST));
  }

  @Test
  void producerIdsMoveToARandomRangeOnce() {
    long next = ProducerIdsImage.of(cluster.image).next();
    ask(new CreateLink(new LinkDefinition("west", "", "west", ".*", ".*", "", 0, false, false)));

    assertThat(next)
        .isBetween(1L << 40, 1L << 53)
        .isEqualTo(ProducerIdsImage.of(cluster.image).next());
  }

  @Test
  void copiedTopicsRefuseTheIdsThatTheClusterHasCountedFromZero() {
    ask(new DeleteLink("east"));
    cluster.image = cluster.image.with(ProducerIdsImage.PART, new ProducerIdsImage(2_000, 0));
    cluster.created("own", 1, 1);
    assertThat(ask(new ReserveProducerIds())).isEqualTo(2_000);

    createLink();
    follow(SOURCE_ID, plain());

    assertThat(ask(new ReserveProducerIds())).isGreaterThanOrEqualTo(1L << 40);
    assertThat(List.of(-1L, 0L, 2_999L, 3_000L))
        .filteredOn(id -> LinksImage.isAmbiguous(cluster.image, id, SOURCE_ID))
        .containsExactly(0L, 2_999L);
    assertThat(LinksImage.isAmbiguous(cluster.image, 0, cluster.topic("own").id())).isFalse();
  }

  @Test
  void aRepeatedCreationChangesNothingAndAnotherOneIsRefused() {
    assertThat(ask(new CreateLink(EAST))).isZero();
    assertThatThrownBy(() ->
            ask(
                new CreateLink(
                    new LinkDefinition("east", "other:9092", "", ".*", ".*", "", 0, false, false))))
        .hasMessageContaining("already exists");
  }

  @Test
  void aMirrorHasTheIdOfItsSourceAndStaysAheadOfItsEpochs() {
    follow(SOURCE_ID, new Shape(1, 5, Map.of("retention.ms", "9")));
    assertThat(mirror().id()).isEqualTo(SOURCE_ID);
    assertThat(mirror().replicationFactor()).as("three at the source").isEqualTo(2);

    Shape later = new Shape(2, 40_000, Map.of("cleanup.policy", "compact"));
    assertThat(later.isThatOf(mirror())).isFalse();
    assertThat(follow(SOURCE_ID, later)).isEmpty();

    assertThat(later.isThatOf(mirror())).isTrue();
    assertThat(mirror().partitions())
        .extracting(PartitionRegistration::leaderEpoch)
        .containsExactly(105_536, 105_536);
    assertThat(mirror().configs())
        .isEqualTo(
            Map.of(
                "cleanup.policy",
                "compact",
                "ritsem.mirror.link",
                "east",
                "ritsem.copied.from",
                "east/" + WireIds.uuid(SOURCE_ID)));
  }

  @Test
  void anIdNeverReturns() {
    follow(SOURCE_ID, plain());
    delete();
    ask(new PurgeTopics(List.of(SOURCE_ID)));

    follow(SOURCE_ID, plain());

    assertThat(mirror().id()).isNotEqualTo(SOURCE_ID);
  }

  @Test
  void neitherALocalTopicNorTheMirrorOfAnotherIsTouched() {
    cluster.created("t", 1, 1);
    assertThat(follow(SOURCE_ID, plain()))
        .singleElement()
        .asString()
        .contains("has another topic named t");

    delete();
    follow(SOURCE_ID, plain());
    assertThat(follow(new TopicId(8, 8), new Shape(3, 0, Map.of())))
        .singleElement()
        .asString()
        .contains("created it again");
    assertThat(mirror().partitions()).hasSize(1);
  }

  @Test
  void aPromotionBeginsAnEpochThatAbortsTheSourcesTransactionsAndIsFinal() {
    follow(SOURCE_ID, plain());
    int epoch = mirror().partitions().getFirst().leaderEpoch();

    assertThat(ask(new ChangeLinkState("east", LinkState.PROMOTED))).isOne();

    assertThat(MirrorTopics.linkOf(mirror())).isEmpty();
    assertThat(mirror().partitions().getFirst().leaderEpoch()).isEqualTo(epoch + 1);
    assertThat(mirror().partitions().getFirst().deletion().abortsBeforeEpoch()).isEqualTo(epoch);
    assertThat(ask(new ChangeLinkState("east", LinkState.PROMOTED))).isZero();
    assertThatThrownBy(() -> ask(new ChangeLinkState("east", LinkState.FOLLOWING)))
        .hasMessageContaining("final");
    assertThatThrownBy(() -> follow(SOURCE_ID, plain())).hasMessageContaining("paused or promoted");
  }

  @Test
  void aMirrorThatIsUndeletedAfterItsLinkCanBePromoted() {
    follow(SOURCE_ID, plain());
    delete();
    ask(new DeleteLink("east"));
    ask(new UndeleteTopic(SOURCE_ID));

    assertThat(ask(new ChangeLinkState("east", LinkState.PROMOTED))).isOne();
  }

  @Test
  void replacingAllConfigsKeepsAFence() {
    cluster.created("own", 1, 1);
    cluster.image =
        cluster.image.apply(
            new TopicConfigsChanged(
                cluster.topic("own").id(), Map.of(LinkConfigs.FENCED, "c/east"), Set.of()));

    ask(
        new AlterTopicConfigs(
            List.of(
                new ConfigAlteration(
                    "own", List.of(ConfigOperation.set("retention.ms", "1")), true)),
            false));

    assertThat(cluster.topic("own").configs()).containsOnlyKeys("retention.ms", LinkConfigs.FENCED);
  }

  @Test
  void theFirstStopOfAPartitionStays() {
    follow(SOURCE_ID, plain());
    MirrorStop first = new MirrorStop(0, MirrorStop.Reason.DIVERGED, 5);

    ask(new StopMirror(SOURCE_ID, List.of(first)));
    ask(new StopMirror(SOURCE_ID, List.of(new MirrorStop(0, MirrorStop.Reason.COMPACTED, 5))));

    assertThat(LinksImage.mirrorsOf(cluster.image, "east").getFirst().mirror().stopped())
        .containsExactly(first);
  }

  private static Shape plain() {
    return new Shape(1, 0, Map.of());
  }

  private List<RefusedTopic> follow(TopicId id, Shape shape) {
    return ask(
        new FollowSource(
            "east",
            List.of(new SourceTopic("t", List.of(new Original("east", id)), false, 3, shape))));
  }

  private void delete() {
    ask(new DeleteTopics(List.of(TopicRef.named("t")), null));
  }

  private TopicImage mirror() {
    return cluster.topic("t");
  }

  private <R> R ask(ControllerRequest<R> request) {
    return cluster.commit(cluster.core.decide(cluster.image, request));
  }

  @Test
  void aLargePromotionNeverSplitsTheEventsOfATopicOverTwoWrites() {
    for (int topic = 0; topic < 8; topic++) {
      Original original = new Original("east", new TopicId(8, topic));
      ask(
          new FollowSource(
              "east",
              List.of(
                  new SourceTopic(
                      "t" + topic, List.of(original), false, 2, new Shape(2_000, 0, Map.of())))));
    }
    ChangeLinkState promotion = new ChangeLinkState("east", LinkState.PROMOTED);

    int promoted = ask(promotion);
    assertThat(promoted).isBetween(1, 7);
    while (promoted < 8) {
      promoted += ask(promotion);
    }
    assertThat(ask(promotion)).isZero();
  }
}
