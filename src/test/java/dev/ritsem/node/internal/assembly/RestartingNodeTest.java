package dev.ritsem.node.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.node.BoundEndpoint;
import dev.ritsem.node.NodeStartException;
import dev.ritsem.wire.transport.BrokerAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class RestartingNodeTest {
  private static final RestartingNode.Pauses PAUSES =
      new RestartingNode.Pauses(Duration.ofMillis(1), Duration.ofMillis(4));

  private final BlockingQueue<Attempt> attempts = new LinkedBlockingQueue<>();
  private final RestartingNode node =
      new RestartingNode(
          ports -> {
            Attempt attempt = new Attempt(ports);
            attempts.add(attempt);
            return attempt;
          },
          PAUSES);

  @Test
  void aRemovedNodeRestartsWithTheSamePorts() throws Exception {
    CompletionStage<ServingNode> first = node.start("restarting");
    Life one = serving(next());
    assertThat(first.toCompletableFuture().get().boundEndpoints()).isEqualTo(Life.ENDPOINTS);

    one.ended.complete(Done.getInstance());

    Attempt second = next();
    assertThat(second.ports).isEqualTo(Map.of("PLAINTEXT", 4_711));
    Life two = serving(second);
    stop(two);
    assertThat(attempts).isEmpty();
  }

  @Test
  void anEndThatNoRestartRepairsIsFinal() throws Exception {
    node.start("restarting");
    Life life = serving(next());

    life.isRestartable = false;
    life.ended.complete(Done.getInstance());

    node.finished().toCompletableFuture().get();
    assertThat(attempts).isEmpty();
  }

  @Test
  void whoeverWaitsForTheStartMayGoOnToWaitForTheEnd() throws Exception {
    CompletionStage<Done> stopped =
        node.start("restarting").thenApply(run -> node.run().toCompletableFuture().join());
    Life life = serving(next());

    life.asked.get();
    life.ended.complete(Done.getInstance());

    stopped.toCompletableFuture().get();
  }

  @Test
  void aFirstStartThatFailsIsTheEnd() throws Exception {
    CompletionStage<ServingNode> first = node.start("restarting");
    next().outcome.completeExceptionally(new NodeStartException("no disk", new Exception()));

    assertThatThrownBy(() -> first.toCompletableFuture().get()).hasMessageContaining("no disk");
    node.finished().toCompletableFuture().get();
    assertThat(attempts).isEmpty();
  }

  @Test
  void aFirstStartThatTheClusterInterruptsIsRepeated() throws Exception {
    CompletionStage<ServingNode> first = node.start("restarting");
    next().outcome.completeExceptionally(new NodeEndedException());
    Life life = serving(next());
    first.toCompletableFuture().get();
    stop(life);
  }

  @Test
  void laterStartsAreRepeatedAfterAnyFailure() throws Exception {
    CompletionStage<ServingNode> first = node.start("restarting");
    Life one = serving(next());
    first.toCompletableFuture().get();
    one.ended.complete(Done.getInstance());
    for (int failures = 0; failures < 5; failures++) {
      next().outcome.completeExceptionally(new NodeStartException("port", new Exception()));
    }
    stop(serving(next()));
  }

  @Test
  void stoppingWaitsForTheEndOfTheNode() throws Exception {
    CompletionStage<ServingNode> first = node.start("restarting");
    Life life = serving(next());
    first.toCompletableFuture().get();
    CompletionStage<Done> stopped = node.run();
    life.asked.get();
    assertThat(stopped.toCompletableFuture()).isNotDone();
    life.ended.complete(Done.getInstance());
    stopped.toCompletableFuture().get();
  }

  @Test
  void stoppingEndsAStartThatWaitsForOthers() throws Exception {
    CompletionStage<ServingNode> first = node.start("restarting");
    next();

    node.run().toCompletableFuture().get();

    assertThatThrownBy(() -> first.toCompletableFuture().get())
        .hasCauseInstanceOf(NodeEndedException.class);
    assertThat(attempts).isEmpty();
  }

  @Test
  void pausesGrowUpToABound() {
    assertThat(PAUSES.after(0)).isEqualTo(Duration.ofMillis(1));
    assertThat(PAUSES.after(1)).isEqualTo(Duration.ofMillis(2));
    assertThat(PAUSES.after(2)).isEqualTo(Duration.ofMillis(4));
    assertThat(PAUSES.after(1_000)).isEqualTo(Duration.ofMillis(4));
  }

  private Attempt next() throws InterruptedException {
    Attempt attempt = attempts.poll(20, TimeUnit.SECONDS);
    assertThat(attempt).as("another attempt to start").isNotNull();
    return attempt;
  }

  private static Life serving(Attempt attempt) {
    Life life = new Life();
    attempt.outcome.complete(life.asNodeLife());
    return life;
  }

  // At once, or after the start that is about to return.
  @Test
  void aKilledNodeDoesNotRestart() throws Exception {
    var _ = node.start("restarting");
    Life life = serving(next());

    node.kill().toCompletableFuture().get();

    assertThat(life.asked).as("no orderly stop was requested").isNotDone();
    assertThat(attempts).isEmpty();
  }

  private void stop(Life life) throws Exception {
    CompletableFuture<Done> stopped = node.run().toCompletableFuture();
    CompletableFuture.anyOf(life.asked, stopped).get();
    life.ended.complete(Done.getInstance());
    stopped.get();
  }

  /** An attempt with an outcome that the test sets. */
  private static final class Attempt implements RestartingNode.NodeStart {
    private final Map<String, Integer> ports;
    private final CompletableFuture<NodeRun> outcome = new CompletableFuture<>();

    Attempt(Map<String, Integer> ports) {
      this.ports = ports;
    }

    @Override
    public NodeRun run() {
      try {
        return outcome.get();
      } catch (java.util.concurrent.ExecutionException e) {
        throw (RuntimeException) e.getCause();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void abort() {
      outcome.completeExceptionally(new NodeEndedException());
    }
  }

  private static final class Life implements NodeRunEnd, LocalBroker {
    private static final List<BoundEndpoint> ENDPOINTS =
        List.of(new BoundEndpoint("PLAINTEXT", "localhost", 4_711));

    private final CompletableFuture<Done> asked = new CompletableFuture<>();
    volatile boolean isRestartable = true;
    private final CompletableFuture<Done> ended = new CompletableFuture<>();

    NodeRun asNodeLife() {
      return new NodeRun("cluster", ENDPOINTS, List.of(), this, this, () -> isRestartable);
    }

    @Override
    public CompletionStage<Done> run() {
      asked.complete(Done.getInstance());
      return ended;
    }

    @Override
    public CompletionStage<Done> kill() {
      ended.complete(Done.getInstance());
      return ended;
    }

    @Override
    public CompletionStage<Done> finished() {
      return ended;
    }

    @Override
    public BrokerAddress address() {
      return new BrokerAddress(1, "localhost", 4_711);
    }

    @Override
    public void dispatch(
        ApiKeys api,
        short version,
        String clientId,
        ApiMessage request,
        Consumer<ApiMessage> reply) {
      throw new UnsupportedOperationException("no requests in this test");
    }
  }
}
