package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.security.access.AllowedOperations;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.wire.registryclient.RegistryException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.junit.jupiter.api.Test;

/** Calls on their way from one broker to another. */
class RegistryEnvelopeTest {
  private static final RegistryCall CALL =
      new RegistryCall(
          "GET /subjects/{subject}/versions",
          Map.of("subject", "a/b"),
          Map.of("deleted", List.of("true")),
          "");
  private static final AllowedOperations BROKERS =
      new AllowedOperations("CLUSTER_ACTION kafka-cluster", "READ orders");

  private final RequestAccess ada = new RequestAccess(new SomeRequest("ada"), null);

  @Test
  void aCallArrivesWithItsUser() {
    EnvelopeRequestData request = RegistryEnvelope.of(CALL, ada, "ada");

    RequestAccess user =
        EnvelopeUser.access(request, new RequestAccess(new SomeRequest("broker"), BROKERS));

    assertThat(RegistryEnvelope.call(request)).isEqualTo(CALL);
    assertThat(user.request().principal().getName()).isEqualTo("ada");
    assertThat(user.request().clientAddress()).isEqualTo(ada.request().clientAddress());
    assertThat(user.authorizer()).as("the permissions are checked here").isSameAs(BROKERS);
  }

  @Test
  void onlyABrokerMayCallForOthers() {
    RequestAccess eve =
        new RequestAccess(new SomeRequest("eve"), new AllowedOperations("READ orders"));

    assertThatThrownBy(() -> EnvelopeUser.access(RegistryEnvelope.of(CALL, ada, "ada"), eve))
        .isInstanceOfSatisfying(
            WireException.class,
            refusal ->
                assertThat(refusal.error()).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED));
    assertThat(EnvelopeUser.access(RegistryEnvelope.of(CALL), eve)).isSameAs(eve);
  }

  @Test
  void otherBytesAreRejected() {
    for (int size : new int[] {1, 3_000_000}) {
      assertThatThrownBy(() ->
              RegistryEnvelope.call(
                  new EnvelopeRequestData().setRequestData(ByteBuffer.allocate(size))))
          .isInstanceOfSatisfying(
              WireException.class,
              refusal -> assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_REQUEST));
    }
  }

  @Test
  void aBodyOfManyLevelsIsABadRequest() {
    RegistryCall call =
        new RegistryCall("POST /subjects/{subject}", Map.of(), Map.of(), "[".repeat(900_000));
    assertThatThrownBy(call::json).isInstanceOf(RegistryException.class);
  }

  @Test
  void aCallWithoutAllItsPartsIsRejected() {
    for (String json :
        List.of(
            "{}",
            "{\"operation\":\"GET /subjects\",\"values\":{},\"parameters\":{}}",
            "{\"operation\":\"GET /subjects\",\"values\":{\"a\":null},\"parameters\":{},\"body\":\"\"}",
            "{\"operation\":\"GET /subjects\",\"values\":{},\"parameters\":{\"a\":[null]},\"body\":\"\"}")) {
      EnvelopeRequestData request =
          new EnvelopeRequestData().setRequestData(StandardCharsets.UTF_8.encode(json));
      assertThatThrownBy(() -> RegistryEnvelope.call(request))
          .isInstanceOfSatisfying(
              WireException.class,
              refusal -> assertThat(refusal.error()).isEqualTo(ErrorCode.INVALID_REQUEST));
    }
  }

  @Test
  void aCallWithTooManyTokensIsNotRead() {
    RegistryCall call =
        new RegistryCall("GET /", Map.of(), Map.of("a", Collections.nCopies(500_000, "x")), "");

    assertThatThrownBy(() -> RegistryEnvelope.call(RegistryEnvelope.of(call)))
        .isInstanceOf(WireException.class);
  }
}
