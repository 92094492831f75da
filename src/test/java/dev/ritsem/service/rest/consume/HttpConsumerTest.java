package dev.ritsem.service.rest.consume;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.stream.Materializer;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.node.internal.feature.ImageMetadata;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.routing.BrokerClient;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A consumer whose brokers never respond. */
class HttpConsumerTest {
  private static final BrokerId BROKER = new BrokerId(1);

  private final ActorTestKit kit = ActorTestKit.create();
  private final Clock clock = new ManualClock(0);
  private final MemoryBudget memory = MemoryBudget.unlimited();
  private final RequestAccess user = new RequestAccess(new SomeRequest("ada"), null);
  private final Queue<CompletableFuture<ApiMessage>> responses = new ConcurrentLinkedQueue<>();
  private final BrokerClient brokers =
      (broker, api, request, version) -> {
        CompletableFuture<ApiMessage> response = new CompletableFuture<>();
        responses.add(response);
        return response;
      };
  private final ImageMetadata metadata = new ImageMetadata(new ImagePublisher());
  private final TopicReader reader =
      new TopicReader(brokers, BROKER, Runnable::run, metadata, memory);

  @SuppressWarnings("NullAway")
  private final HttpConsumer.Parts parts =
      new HttpConsumer.Parts(
          metadata,
          reader,
          owner -> new NodeConnector(brokers, BROKER, clock),
          null,
          Materializer.matFromSystem(kit.system()),
          clock,
          new UserThreads(Runnable::run, 1, () -> 0));

  private final HttpConsumer consumer =
      new HttpConsumer(
          "group",
          ConsumerBody.parse("{\"auto.commit.enable\":\"false\"}").options(),
          parts,
          user,
          memory.transients().claim(user.account(), 0, () -> {}));

  @SuppressWarnings("NullAway")
  private final ConsumerRequests requests =
      new ConsumerRequests(
          consumer,
          new HttpConsumers.Parts(
              parts, memory, clock, null, new UserThreads(Runnable::run, 2, () -> 0)));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  @Tag("pre-merge")
  void anAbortedConsumerKeepsNoPartitionsWhileItsPollWaits() throws Exception {
    CompletableFuture<Void> otherReads = new CompletableFuture<>();
    for (int i = 0; i < 4; i++) {
      var _ = reader.inTurn(user.account(), peak -> otherReads);
    }
    WeakReference<TopicPartition> partition = assign();
    CompletableFuture<Reply> poll =
        requests
            .run(new ConsumerCall(ConsumerOperation.READ, "group", "one", "", 1_000, ""), user)
            .toCompletableFuture();
    // Ends after the same wait of the poll.
    consumer.readable().toCompletableFuture().join();

    consumer.abort();

    awaitAsserted(() -> {
      System.gc();
      assertThat(partition.get()).isNull();
    });
    assertThat(poll).isNotDone();
    otherReads.complete(null);
    assertThatThrownBy(poll::join).hasMessageContaining("short of memory");
    assertThatThrownBy(() -> consumer.commit(Map.of())).hasMessageContaining("short of memory");
  }

  @Test
  void responsesThatAreStillDueKeepNothingOfAnEarlierAssignment() throws Exception {
    WeakReference<TopicPartition> partition = assign();
    awaitAsserted(() -> assertThat(responses).isNotEmpty());

    consumer.assign(Set.of()).toCompletableFuture().join();

    awaitAsserted(() -> {
      System.gc();
      assertThat(partition.get()).isNull();
    });
  }

  @Test
  void anAssignmentWaitsForTheRequestsOfTheLastOne() {
    assignAndUnsubscribe();

    CompletableFuture<Void> next =
        consumer.assign(Set.of(new TopicPartition("orders", 1))).toCompletableFuture();

    assertWaitsForResponses(next);
  }

  @Test
  void aDeletedConsumerEndsOnlyWithItsRequests() {
    assignAndUnsubscribe();

    assertWaitsForResponses(requests.close().toCompletableFuture());
  }

  private void assignAndUnsubscribe() {
    assign();
    awaitAsserted(() -> assertThat(responses).isNotEmpty());
    consumer.assign(Set.of()).toCompletableFuture().join();
  }

  private void assertWaitsForResponses(CompletableFuture<?> operation) {
    for (CompletableFuture<ApiMessage> response : List.copyOf(responses)) {
      assertThat(operation).isNotDone();
      response.completeExceptionally(new DisconnectException());
    }
    assertThat(operation).isCompleted();
  }

  private WeakReference<TopicPartition> assign() {
    TopicPartition partition = new TopicPartition("orders", 0);
    consumer.assign(Set.of(partition)).toCompletableFuture().join();
    return new WeakReference<>(partition);
  }
}
