package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.server.RawClient;
import dev.ritsem.wire.protocol.RequestEncoder;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A login waits for a request of every other address, so none of them may be expensive. */
@Tag("pre-merge")
@Timeout(120)
class RequestsBeforeLoginTest {
  private static final String LONGEST = "a".repeat(Short.MAX_VALUE);

  @TempDir private static Path directory;
  private static WireNode node;

  @BeforeAll
  static void start() throws IOException {
    node =
        new WireNode(
            directory,
            Map.of(
                "listeners",
                "CLIENTS://127.0.0.1:0",
                "listener.security.protocol.map",
                "CLIENTS:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256",
                "listener.name.clients.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " user_alice=\"secret\";"),
            SystemClock.INSTANCE);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void longTextEndsTheConnection() throws IOException {
    try (RawClient client = node.connect()) {
      assertCloses(client, ApiKeys.API_VERSIONS, 3, software(LONGEST));
    }
  }

  @Test
  void manyTaggedFieldsEndTheConnection() throws IOException {
    try (RawClient client = node.connect()) {
      assertCloses(client, ApiKeys.API_VERSIONS, 3, withTags(100, software("a")));
    }
    try (RawClient client = node.connect()) {
      client.ask(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
      assertCloses(client, ApiKeys.SASL_AUTHENTICATE, 2, withTags(100, password()));
    }
  }

  @Test
  void theLongestClientIdAndSomeTagsAreAcceptedAndTheLimitsEndWithTheLogin() throws IOException {
    try (RawClient client = node.connect()) {
      ask(client, ApiKeys.API_VERSIONS, 3, withTags(20, software("a".repeat(1_024))));
      ask(client, ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
      ask(client, ApiKeys.SASL_AUTHENTICATE, 2, password());

      ApiMessage response = ask(client, ApiKeys.API_VERSIONS, 3, withTags(100, software(LONGEST)));

      assertThat(((ApiVersionsResponseData) response).errorCode()).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "PLAIN, 65536, 1",
    "PLAIN, 65536, 40000",
    "SCRAM-SHA-256, 2048, 1",
    "SCRAM-SHA-256, 2048, 40000"
  })
  void longMessagesAreNotParsed(String mechanism, int bytesMax, int excess) throws IOException {
    try (RawClient client = node.connect()) {
      client.ask(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism(mechanism));

      ApiMessage response =
          client.ask(
              ApiKeys.SASL_AUTHENTICATE, 2, password().setAuthBytes(new byte[bytesMax + excess]));

      assertThat(((SaslAuthenticateResponseData) response).errorMessage())
          .endsWith("the maximum is " + bytesMax);
    }
  }

  @Test
  void theLongestMessageFitsBesideTheLongestClientId() throws IOException {
    try (RawClient client = node.connect()) {
      ask(client, ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
      byte[] wrong = ("\0alice\0" + "x".repeat(65_536 - 7)).getBytes(StandardCharsets.UTF_8);

      ApiMessage response =
          ask(client, ApiKeys.SASL_AUTHENTICATE, 2, withTags(20, password().setAuthBytes(wrong)));

      assertThat(((SaslAuthenticateResponseData) response).errorMessage())
          .endsWith("Invalid username or password");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a, NONE",
    "Az-0.9Z, NONE",
    "'', INVALID_REQUEST",
    "-a, INVALID_REQUEST",
    "a., INVALID_REQUEST",
    "a_b, INVALID_REQUEST",
    "aéb, INVALID_REQUEST"
  })
  void softwareNamesAreCheckedAsInKafka(String name, Errors expected) throws IOException {
    try (RawClient client = node.connect()) {
      ApiMessage response = client.ask(ApiKeys.API_VERSIONS, 3, software(name));

      assertThat(((ApiVersionsResponseData) response).errorCode()).isEqualTo(expected.code());
    }
  }

  private static void assertCloses(RawClient client, ApiKeys api, int version, ApiMessage request) {
    assertThatThrownBy(() -> client.ask(api, version, request))
        .isInstanceOfAny(EOFException.class, SocketException.class);
  }

  private static ApiMessage ask(RawClient client, ApiKeys api, int version, ApiMessage request)
      throws IOException {
    client.sendBytes(RequestEncoder.encode(api, (short) version, 1, LONGEST, request));
    return client.receive(api, version).body();
  }

  private static ApiVersionsRequestData software(String name) {
    return new ApiVersionsRequestData().setClientSoftwareName(name).setClientSoftwareVersion("1");
  }

  private static SaslAuthenticateRequestData password() {
    return new SaslAuthenticateRequestData()
        .setAuthBytes("\0alice\0secret".getBytes(StandardCharsets.UTF_8));
  }

  private static ApiMessage withTags(int count, ApiMessage request) {
    for (int tag = 0; tag < count; tag++) {
      request.unknownTaggedFields().add(new RawTaggedField(tag, new byte[0]));
    }
    return request;
  }
}
