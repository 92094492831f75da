package dev.ritsem.service.rest.consume;

import static dev.ritsem.service.rest.consume.ConsumerOperation.CREATE;
import static dev.ritsem.service.rest.consume.ConsumerOperation.DELETE;
import static dev.ritsem.service.rest.consume.ConsumerOperation.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.service.rest.consume.ConsumerCall.Reply;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.RemoteRegistry;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Who pays for consumers, also if they are deleted while their requests wait for a thread. */
class HttpConsumersTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final MemoryBudget memory = new MemoryBudget(100_000_000);
  private final RequestAccess user = new RequestAccess(new SomeRequest("ada"), null);
  private final CompletableFuture<Void> threadsAreFree = new CompletableFuture<>();

  @SuppressWarnings({"NullAway", "FutureReturnValueIgnored"})
  private final ActorRef<HttpConsumers.Command> consumers =
      kit.spawn(
          HttpConsumers.create(
              new HttpConsumers.Parts(
                  new HttpConsumer.Parts(
                      null,
                      null,
                      owner -> new NodeConnector(null, null, null),
                      owner ->
                          SchemaDecoder.of(
                              new RemoteRegistry(null, null),
                              Duration.ZERO,
                              1_000,
                              memory,
                              new ManualClock(0)),
                      null,
                      null,
                      null),
                  memory,
                  new ManualClock(0),
                  null,
                  new UserThreads(task -> threadsAreFree.thenRun(task), 2, () -> 0))));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void aDeletedConsumerKeepsItsPlaceAndItsChargeUntilItHasEnded() {
    for (int i = 0; i < 100; i++) {
      assertThat(status(send(CREATE, "consumer" + i))).isEqualTo(200);
    }
    long ofAll = memory.transients().used();

    TestProbe<Reply> deletion = send(DELETE, "consumer0");

    assertThat(status(send(SUBSCRIPTION, "consumer0"))).isEqualTo(404);
    assertThat(memory.transients().used()).isEqualTo(ofAll);
    assertThat(status(send(CREATE, "another"))).isEqualTo(429);

    threadsAreFree.complete(null);

    assertThat(status(deletion)).isEqualTo(204);
    assertThat(memory.transients().used()).isEqualTo(ofAll / 100 * 99);
    assertThat(status(send(CREATE, "consumer0"))).isEqualTo(200);
  }

  @Test
  void aConsumerWithSchemasIsChargedItsPermissions() {
    assertThat(status(send(CREATE, "binary"))).isEqualTo(200);
    long ofBinary = memory.transients().used();
    TestProbe<Reply> client = kit.createTestProbe();
    ConsumerCall call = new ConsumerCall(CREATE, "group", "avro", "", 0, "{\"format\":\"avro\"}");

    consumers.tell(
        new HttpConsumers.Create(
            call, ConsumerBody.parse(call.body()).options(), user, client.getRef()));

    assertThat(status(client)).isEqualTo(200);
    assertThat(memory.transients().used()).isEqualTo(2 * ofBinary + SchemaDecoder.READER_BYTES_MAX);
  }

  @Test
  void theNameIsFreeAtOnceAndItsNextConsumerOutlivesTheDeletedOne() {
    send(CREATE, "one");
    TestProbe<Reply> deletion = send(DELETE, "one");
    assertThat(status(send(CREATE, "one"))).isEqualTo(200);

    threadsAreFree.complete(null);

    assertThat(status(deletion)).isEqualTo(204);
    assertThat(status(send(SUBSCRIPTION, "one"))).isEqualTo(200);
  }

  @Test
  void aDeletedConsumerThatLosesItsMemoryDropsItsRequests() {
    send(CREATE, "one");
    TestProbe<Reply> waiting = send(SUBSCRIPTION, "one");
    TestProbe<Reply> deletion = send(DELETE, "one");
    awaitEarlierMessages();

    memory.transients().limitTo(0);
    awaitEarlierMessages();
    threadsAreFree.complete(null);

    assertThat(status(waiting)).isEqualTo(404);
    assertThat(status(deletion)).isEqualTo(204);
  }

  @Test
  void withoutALoginEachAddressHasItsOwnLimitThroughAnyNode() {
    RequestAccess heavy = anonymous("10.0.0.1");
    for (int i = 0; i < 100; i++) {
      assertThat(status(send(CREATE, "consumer" + i, heavy))).isEqualTo(200);
    }

    assertThat(status(send(CREATE, "more", heavy))).isEqualTo(429);
    assertThat(status(send(CREATE, "more", forwarded(heavy)))).isEqualTo(429);
    assertThat(status(send(CREATE, "direct", anonymous("10.0.0.2")))).isEqualTo(200);
    assertThat(status(send(CREATE, "forwarded", forwarded(anonymous("10.0.0.2"))))).isEqualTo(200);
  }

  @Test
  void aDeletionFromAnotherAddressFreesThePlaceOfTheCreator() {
    threadsAreFree.complete(null);
    RequestAccess creator = anonymous("10.0.0.1");
    for (int i = 0; i < 100; i++) {
      assertThat(status(send(CREATE, "consumer" + i, creator))).isEqualTo(200);
    }

    assertThat(status(send(DELETE, "consumer0", user))).isEqualTo(404);
    assertThat(status(send(DELETE, "consumer0", anonymous("10.0.0.2")))).isEqualTo(204);

    assertThat(status(send(CREATE, "more", creator))).isEqualTo(200);
  }

  @Test
  void withoutALoginTheHeaviestAddressLosesItsConsumers() {
    threadsAreFree.complete(null);
    RequestAccess light = anonymous("10.0.0.2");
    assertThat(status(send(CREATE, "first", light))).isEqualTo(200);
    long ofOne = memory.transients().used();
    for (int i = 0; i < 10; i++) {
      assertThat(status(send(CREATE, "consumer" + i, anonymous("10.0.0.1")))).isEqualTo(200);
    }
    assertThat(status(send(CREATE, "last", light))).isEqualTo(200);

    memory.transients().limitTo(5 * ofOne);

    assertThat(status(send(SUBSCRIPTION, "first", light))).isEqualTo(200);
    assertThat(status(send(SUBSCRIPTION, "last", light))).isEqualTo(200);
  }

  private static RequestAccess anonymous(String address) {
    return new RequestAccess(SomeRequest.anonymous(address), null);
  }

  private static RequestAccess forwarded(RequestAccess client) {
    return EnvelopeUser.access(
        EnvelopeUser.of(client).addTo(new EnvelopeRequestData()), anonymous("10.0.0.99"));
  }

  private void awaitEarlierMessages() {
    assertThat(status(send(SUBSCRIPTION, "unknown"))).isEqualTo(404);
  }

  private TestProbe<Reply> send(ConsumerOperation operation, String name) {
    return send(operation, name, user);
  }

  private TestProbe<Reply> send(ConsumerOperation operation, String name, RequestAccess sender) {
    TestProbe<Reply> client = kit.createTestProbe();
    ConsumerCall call = new ConsumerCall(operation, "group", name, "", 0, "");
    consumers.tell(
        operation == CREATE
            ? new HttpConsumers.Create(
                call, ConsumerBody.parse("{}").options(), sender, client.getRef())
            : new HttpConsumers.Request(call, sender, new CompletableFuture<>(), client.getRef()));
    return client;
  }

  private static int status(TestProbe<Reply> client) {
    return client.receiveMessage().status();
  }
}
