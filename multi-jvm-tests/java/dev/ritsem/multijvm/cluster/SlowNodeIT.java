package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.multijvm.WireConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes that are paused with SIGSTOP: how soon they serve again, and that nothing waits for them.
 */
@Tag("nightly")
@Tag("alone")
@Timeout(300)
class SlowNodeIT {
  private static final Duration LONG_PAUSE = Duration.ofSeconds(30);

  /** Longer than it takes until a member is unreachable and may be downed. */
  private static final Duration SHORT_PAUSE = Duration.ofSeconds(5);

  private static final Duration SERVES_AGAIN = Duration.ofSeconds(3);
  private static final Duration SERVES_AFTER_RESTART = Duration.ofSeconds(10);

  /** Far below the default removal timeout, so that no wait for it goes unnoticed. */
  private static final Duration NOT_HELD_UP = Duration.ofSeconds(20);

  private static final String DOWNING = "is downing";
  private static final String ELECTED = "Controller of cluster";
  private static final String RESTART = "restarting it";
  private static final int RECORDS_PER_SECOND = 100;

  @RegisterExtension final RealCluster three = RealCluster.of(3);
  @RegisterExtension final RealCluster five = RealCluster.of(5);
  @TempDir Path directory;

  @Test
  void aPausedNodeServesAgainWithoutARestart() {
    three.start(directory);
    pauseUnderLoad(false, LONG_PAUSE, SERVES_AGAIN);

    assertThat(logged(three, RESTART)).as("restarts").isZero();
  }

  @Test
  void thePausedControllersNodeServesAgainWithoutARestart() {
    three.start(directory);
    RealNode first = three.node(AuditedTopic.controllerOf(three));
    pauseUnderLoad(true, SHORT_PAUSE, SERVES_AGAIN);

    assertThat(AuditedTopic.controllerOf(three)).as("the controller").isNotEqualTo(first.nodeId());
    assertThat(first.log()).contains("Stopping the controller on this node");
    assertThat(logged(three, RESTART)).as("restarts").isZero();
  }

  /** Its writer was replaced, and must not wait for its successor, which has died. */
  @Test
  void aControllerThatWasPausedTakesOverAgain() {
    three.start(directory);
    RealNode first = three.node(AuditedTopic.controllerOf(three));
    pauseUnderLoad(true, SHORT_PAUSE, SERVES_AGAIN);

    three.node(AuditedTopic.controllerOf(three)).kill();

    Deadline.in(SHORT_PAUSE)
        .await(
            "its second epoch",
            () -> first.log().lines().filter(line -> line.contains(ELECTED)).count() == 2,
            three::logTails);
  }

  @Test
  void aNodeIsRemovedAfterTheTimeout() {
    three
        .with(NodeOptions.defaults().with("ritsem.cluster.removal.timeout.ms", "4000"))
        .start(directory);
    RealNode slow = withoutController(three).get(0);
    createTopicOn(three, slow);

    slow.pause();
    Deadline.in(NOT_HELD_UP)
        .await("its removal", () -> logged(three, DOWNING) > 0, three::logTails);
    // Until it is removed too, so that no gossip tells it.
    Stopwatch.start().holdUntil(SERVES_AGAIN);
    slow.resume();

    awaitServing(three, slow, SERVES_AFTER_RESTART);
    Deadline.in(NOT_HELD_UP)
        .await("its restart", () -> slow.log().contains(RESTART), three::logTails);
    assertThat(logged(three, "DownSelfQuarantinedByRemote")).as("removal notices").isPositive();
  }

  @Test
  void aNodeStopsAndStartsWhileAnotherOneIsPaused() {
    three.start(directory);
    RealNode slow = withoutController(three).get(0);
    RealNode restarted = withoutController(three).get(1);
    createTopicOn(three, slow);
    createTopicOn(three, restarted);
    pause(slow, SHORT_PAUSE);

    Stopwatch stopping = Stopwatch.start();
    restarted.stop();
    assertThat(stopping.elapsed()).as("the stop").isLessThan(SERVES_AFTER_RESTART);
    restarted.launch();
    awaitServing(three, restarted, NOT_HELD_UP);
    slow.resume();
    awaitServing(three, slow, SERVES_AFTER_RESTART);

    assertThat(logged(three, RESTART)).as("restarts").isOne();
  }

  @Test
  void theControllerFailsOverWhileAnotherNodeIsPaused() {
    five.start(directory);
    RealNode controller = five.node(AuditedTopic.controllerOf(five));
    List<RealNode> others = five.others(controller);
    pause(others.get(0), SHORT_PAUSE);
    long controllersBefore = logged(five, ELECTED);

    controller.kill();

    Deadline.in(SERVES_AFTER_RESTART)
        .await("a new controller", () -> logged(five, ELECTED) > controllersBefore, five::logTails);
  }

  @Test
  void aNodeThatIsKilledInAPauseReturnsWhileAnotherOneIsPaused() {
    five.start(directory);
    RealNode slow = withoutController(five).get(0);
    RealNode killed = withoutController(five).get(1);
    createTopicOn(five, killed);
    slow.pause();
    pause(killed, SHORT_PAUSE);

    killed.kill();
    killed.launch();

    awaitServing(five, killed, NOT_HELD_UP);
  }

  @Test
  void nodesWhosePausesOverlapServeAgainWithoutARestart() {
    five.start(directory);
    RealNode first = withoutController(five).get(0);
    RealNode second = withoutController(five).get(1);
    createTopicOn(five, first);
    createTopicOn(five, second);
    pause(first, SHORT_PAUSE);
    pause(second, SHORT_PAUSE);

    Stopwatch resumed = Stopwatch.start();
    first.resume();
    awaitServing(five, first, SERVES_AGAIN);
    resumed.holdUntil(SHORT_PAUSE);
    second.resume();
    awaitServing(five, second, SERVES_AGAIN);

    assertThat(logged(five, DOWNING)).as("decisions to down a member").isZero();
  }

  private void pauseUnderLoad(boolean controller, Duration pause, Duration limit) {
    try (AuditedTopic topic = AuditedTopic.start(three, "load", RECORDS_PER_SECOND)) {
      RealNode slow = topic.leader(controller);
      createTopicOn(three, slow);

      Stopwatch paused = Stopwatch.start();
      slow.pause();
      topic.awaitFlow();
      paused.holdUntil(pause);
      slow.resume();

      awaitServing(three, slow, limit);
      topic.awaitFlow();
      topic.audit();
    }
  }

  /** Pauses a node, and returns after this time without resuming it. */
  private static void pause(RealNode node, Duration time) {
    node.pause();
    Stopwatch.start().holdUntil(time);
  }

  private static List<RealNode> withoutController(RealCluster cluster) {
    return cluster.others(cluster.node(AuditedTopic.controllerOf(cluster)));
  }

  /** Creates a topic whose only replica is on this node. */
  private static void createTopicOn(RealCluster cluster, RealNode node) {
    Clients.createTopic(
        cluster,
        new NewTopic(topicOn(node), Map.of(0, List.of(node.nodeId())))
            .configs(Map.of("min.insync.replicas", "1")));
    awaitServing(cluster, node, NOT_HELD_UP);
  }

  private static String topicOn(RealNode node) {
    return "only-on-" + node.nodeId();
  }

  private static void awaitServing(RealCluster cluster, RealNode node, Duration limit) {
    Stopwatch waiting = Stopwatch.start();
    Deadline.in(limit)
        .await(node + " acknowledges a record", () -> acknowledges(node), cluster::logTails);
    assertThat(waiting.elapsed()).as("the time until %s serves", node).isLessThan(limit);
  }

  private static boolean acknowledges(RealNode node) {
    try (WireConnection connection = new WireConnection(node.address())) {
      connection.send(
          WireRequests.produce(new TopicPartition(topicOn(node), 0), (short) -1, new byte[1]));
      ProduceResponseData response = (ProduceResponseData) connection.receive();
      return response.responses().iterator().next().partitionResponses().get(0).errorCode()
          == Errors.NONE.code();
    } catch (IOException restarting) {
      return false;
    }
  }

  private static long logged(RealCluster cluster, String words) {
    return cluster.nodes().stream()
        .flatMap(node -> node.log().lines())
        .filter(line -> line.contains(words))
        .count();
  }
}
