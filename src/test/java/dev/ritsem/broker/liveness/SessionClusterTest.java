package dev.ritsem.broker.liveness;

import static dev.ritsem.broker.liveness.SessionNode.answer;
import static dev.ritsem.testing.Patience.await;
import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three nodes of a cluster in this process, with real connections between them. */
@Tag("pre-merge")
class SessionClusterTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  private final String store = UUID.nameUUIDFromBytes(new byte[] {1}).toString() + hashCode();
  private final List<SessionNode> nodes = new ArrayList<>();
  private final Map<BrokerId, SessionNode> voters = new ConcurrentHashMap<>();
  private int lives;

  @AfterEach
  void stop() {
    nodes.forEach(node -> node.system.terminate());
    nodes.forEach(node -> ActorTestKit.shutdown(node.system, WAIT, true));
    SharedJournal.forget(store);
  }

  @Test
  void brokersOfAllNodesFollowOneController() throws Exception {
    startThree();

    SessionNode remote = other(controllerNode());
    answer(
        remote.controller.ask(new CreateTopics(List.of(new NewTopic("a", 3, 3, Map.of())), false)));

    assertThat(TopicsImage.of(remote.images.current()).find("a"))
        .as("whoever got the answer finds the topic in its own image")
        .isNotNull();
    awaitAsserted(() -> {
      assertThat(nodes).extracting(node -> node.images.current()).containsOnly(image());
      assertThat(nodes).allSatisfy(node -> assertThat(node.session.held()).isTrue());
    });
  }

  @Test
  void aKilledBrokerIsFencedAndTheOthersAreNot() throws Exception {
    startThree();
    SessionNode killed = other(controllerNode());

    killed.kill();
    nodes.remove(killed);

    awaitAsserted(() -> {
      BrokersImage brokers = BrokersImage.of(image());
      assertThat(brokers.isActive(killed.id)).isFalse();
      assertThat(nodes).allSatisfy(node -> assertThat(brokers.isActive(node.id)).isTrue());
      assertThat(nodes).allSatisfy(node -> assertThat(node.session.held()).isTrue());
    });
  }

  @Test
  void anIsolatedBrokerStopsBeforeItIsFencedAndReturns() throws Exception {
    startThree();
    SessionNode controller = controllerNode();
    SessionNode cut = other(controller);
    SessionNode third = nodes.stream().filter(n -> n != cut && n != controller).findFirst().get();
    AtomicInteger lapses = new AtomicInteger();
    cut.session.onLapse(lapses::incrementAndGet);

    cut.link(controller, false);
    cut.link(third, false);
    AtomicBoolean heldWhenFenced = new AtomicBoolean();
    await(
        "the broker is fenced",
        () -> {
          heldWhenFenced.set(cut.session.held());
          return !BrokersImage.of(controller.images.current()).isActive(cut.id);
        });
    assertThat(heldWhenFenced).isFalse();
    assertThat(lapses).hasPositiveValue();

    cut.link(controller, true);
    cut.link(third, true);

    awaitAsserted(() -> {
      assertThat(BrokersImage.of(image()).isActive(cut.id)).isTrue();
      assertThat(cut.session.held()).isTrue();
      assertThat(cut.images.current()).isEqualTo(image());
    });
  }

  @Test
  void aLeavingBrokerIsFencedOnItsRequest() throws Exception {
    startThree();
    SessionNode leaving = other(controllerNode());

    answer(leaving.session.leave(WAIT));

    awaitAsserted(() -> assertThat(BrokersImage.of(image()).isActive(leaving.id)).isFalse());
  }

  @Test
  void aLeavingControllerIsReplacedAndAllOthersContinue() throws Exception {
    startThree();
    SessionNode first = controllerNode();
    int epoch = image().controllerEpoch();

    first.stop();
    nodes.remove(first);

    awaitAsserted(() -> {
      assertThat(nodes).extracting(n -> n.session.held()).containsOnly(true);
      assertThat(image().controllerEpoch()).isGreaterThan(epoch);
      assertThat(BrokersImage.of(image()).isActive(first.id)).isFalse();
    });
    answer(
        nodes.get(0).controller.ask(new CreateTopics(List.of(NewTopic.withDefaults("b")), false)));
  }

  @Test
  void aKilledControllerIsReplacedAndAllOthersContinue() throws Exception {
    startThree();
    SessionNode first = controllerNode();
    var address = Cluster.get(first.system).selfMember().address();
    first.kill();
    nodes.remove(first);
    // Replaces the split brain resolver, which is not in this package and downs unreachable
    // members.
    awaitAsserted(() ->
        assertThat(nodes).allSatisfy(node -> assertThat(node.unreachable()).contains(address)));
    Cluster.get(nodes.get(0).system).manager().tell(new Down(address));

    awaitAsserted(() -> {
      assertThat(nodes).extracting(n -> n.session.held()).containsOnly(true);
      assertThat(image().controllerId()).isNotEqualTo(first.id);
      BrokersImage brokers = BrokersImage.of(image());
      assertThat(brokers.isActive(first.id)).isFalse();
      assertThat(nodes).allSatisfy(node -> assertThat(brokers.isActive(node.id)).isTrue());
    });
    assertThat(nodes)
        .as("nobody was fenced in between, not even by the one that went down")
        .allSatisfy(node -> assertThat(node.fencings()).isZero());
  }

  @Test
  void aNodeWritesTheImageThatItFollows() throws Exception {
    startThree();

    awaitAsserted(() ->
        assertThat(nodes)
            .allSatisfy(node -> assertThat(node.written()).contains(node.images.current())));
  }

  @Test
  void aSecondBrokerWithAUsedIdIsRefused() throws Exception {
    startThree();
    SessionNode twin = started(3);
    nodes.add(twin);
    twin.sessionTimings = ClusterTimings.of(ClusterTimings.Profile.FAST);
    twin.join(nodes.get(0));

    assertThatThrownBy(() -> answer(twin.register()))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(
            WireException.class,
            refusal -> {
              assertThat(refusal.error()).isEqualTo(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
              assertThat(refusal).hasMessageContaining("node.id 3 is in use");
            });
    awaitAsserted(() -> assertThat(BrokersImage.of(image()).isActive(new BrokerId(3))).isTrue());
  }

  @Test
  void aReturningBrokerHasANewEpoch() throws Exception {
    startThree();
    SessionNode gone = other(controllerNode());
    BrokerRegistration before = Objects.requireNonNull(BrokersImage.of(image()).find(gone.id));
    gone.kill();
    nodes.remove(gone);

    SessionNode again = started(gone.id.value());
    nodes.add(again);
    again.join(nodes.get(0));
    again.serve();

    BrokerRegistration after =
        Objects.requireNonNull(BrokersImage.of(again.images.current()).find(gone.id));
    assertThat(after.epoch()).isGreaterThan(before.epoch());
    assertThat(after.incarnation()).isNotEqualTo(before.incarnation());
    awaitAsserted(() -> assertThat(BrokersImage.of(image()).isActive(gone.id)).isTrue());
  }

  private SessionNode started(int id) throws Exception {
    return new SessionNode(id, store, ++lives, voters);
  }

  private void startThree() throws Exception {
    for (int id = 1; id <= 3; id++) {
      nodes.add(started(id));
    }
    for (SessionNode node : nodes) {
      node.join(nodes.get(0));
    }
    for (SessionNode node : nodes) {
      node.serve();
    }
    awaitAsserted(() ->
        assertThat(nodes)
            .allSatisfy(node -> {
              assertThat(BrokersImage.of(node.images.current()).active()).hasSize(3);
              assertThat(node.session.held()).isTrue();
              assertThat(node.membersUp()).isEqualTo(3);
            }));
  }

  private SessionNode controllerNode() {
    return nodes.stream()
        .filter(node -> node.id.equals(image().controllerId()))
        .findFirst()
        .orElseThrow();
  }

  private SessionNode other(SessionNode than) {
    return nodes.stream().filter(node -> node != than).findFirst().orElseThrow();
  }

  /** The newest image that any node has. */
  private ClusterImage image() {
    return nodes.stream()
        .map(node -> node.images.current())
        .max(java.util.Comparator.comparingLong(ClusterImage::version))
        .orElseThrow();
  }
}
