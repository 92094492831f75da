package dev.ritsem.broker.server.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.wire.protocol.ResponseEncoder;
import dev.ritsem.wire.routing.BrokerClient;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class UserResponsesTest {
  private final Queue<Runnable> threads = new ArrayDeque<>();
  private final SharedBudget<String> memory = new SharedBudget<>(1_000);
  private final UserResponses responses =
      new UserResponses(new UserThreads(threads::add, 2, () -> 0), memory);

  @Test
  void aResponseWaitsOnlyForThoseOfItsUser() {
    var first = respond("eve", 1);
    var second = respond("eve", 1);
    var other = respond("ada", 1);
    assertThat(first).isNotDone();

    threads.remove().run();
    threads.remove().run();

    assertThat(first).isCompleted();
    assertThat(other).isCompleted();
    assertThat(second).isNotDone();
  }

  /** What follows may combine it with large responses that have arrived before. */
  @Test
  void aFailureWaitsForItsTurnToo() {
    var failed = send("eve", CompletableFuture.failedFuture(new TimeoutException()));
    assertThat(failed).isNotDone();

    threads.remove().run();

    assertThatThrownBy(failed::join).hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void theHeaviestUserLosesResponsesThatWait() {
    var small = respond("ada", 300);
    var lost = respond("eve", 400);
    var kept = respond("eve", 400);
    assertThat(memory.used()).isEqualTo(700);

    while (!threads.isEmpty()) {
      threads.remove().run();
    }

    assertThat(small).isCompleted();
    assertThat(kept).isCompleted();
    assertThatThrownBy(lost::join).hasCauseInstanceOf(DisconnectException.class);
    assertThat(memory.used()).isZero();
  }

  @Test
  void aDecodedResponseIsChargedToItsRequest() {
    List<Long> charges = new ArrayList<>();
    MetadataResponseData metadata = new MetadataResponseData();
    metadata.topics().add(new MetadataResponseTopic().setName("x".repeat(10_000)));
    short version = ApiKeys.METADATA.latestVersion();
    ByteBuffer frame = ResponseEncoder.encode(ApiKeys.METADATA, version, 0, metadata).inline();
    ApiMessage envelope =
        new EnvelopeResponseData().setResponseData(frame.position(Integer.BYTES).slice());
    RequestAccess ada =
        new RequestAccess(new SomeRequest("ada"), null, (bytes, isOfChange) -> charges.add(bytes));
    BrokerId self = new BrokerId(1);

    var response =
        new UserResponses(new UserThreads(Runnable::run, 2, () -> 0), new SharedBudget<>(1 << 20))
            .brokersOf(
                (broker, api, request, highest) -> CompletableFuture.completedFuture(envelope),
                self,
                ada,
                "http")
            .send(self, ApiKeys.METADATA, new MetadataRequestData(), version);

    assertThat(response).isCompleted();
    assertThat(charges).hasSize(1);
    assertThat(charges.get(0)).isBetween(20_000L, 22_000L);
  }

  @Test
  void changesAreToldFromReadsAndRecordsAreNotCharged() {
    List<Boolean> changes = new ArrayList<>();
    BrokerClient brokers =
        UserResponses.charging(
            (bytes, isOfChange) -> changes.add(isOfChange),
            (broker, api, request, version) ->
                CompletableFuture.completedFuture(api.messageType.newResponse()));

    for (ApiKeys api :
        List.of(
            ApiKeys.METADATA,
            ApiKeys.FETCH,
            ApiKeys.LIST_GROUPS,
            ApiKeys.DESCRIBE_ACLS,
            ApiKeys.DELETE_ACLS)) {
      assertThat(brokers.send(new BrokerId(1), api, api.messageType.newRequest())).isCompleted();
    }

    assertThat(changes).containsExactly(false, false, false, true);
  }

  private CompletableFuture<ApiMessage> respond(String user, int bytes) {
    return send(
        user,
        CompletableFuture.completedFuture(
            new EnvelopeResponseData().setResponseData(ByteBuffer.allocate(bytes))));
  }

  private CompletableFuture<ApiMessage> send(String user, CompletableFuture<ApiMessage> response) {
    return responses
        .inTurnsOf(user, (broker, api, request, version) -> response)
        .send(new BrokerId(1), ApiKeys.ENVELOPE, new EnvelopeRequestData())
        .toCompletableFuture();
  }
}
