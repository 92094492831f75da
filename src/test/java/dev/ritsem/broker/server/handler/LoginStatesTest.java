package dev.ritsem.broker.server.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.server.RawClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every served API, at every version, from clients that are not logged in, or not any more. */
@Tag("pre-merge")
@Timeout(120)
class LoginStatesTest {
  private static final Duration SESSION = Duration.ofHours(1);
  private static final String SCRAM_BEGINNING = "n,,n=alice,r=nonce";

  /** How far a client has come. */
  private enum Login {
    NONE,
    MECHANISM_CHOSEN,
    CHALLENGED,
    FAILED,
    DONE,
    EXPIRED,
    RENEWING;

    void reach(RawClient client) throws IOException {
      switch (this) {
        case NONE -> {}
        case MECHANISM_CHOSEN -> choose(client, "PLAIN");
        case CHALLENGED -> {
          choose(client, "SCRAM-SHA-256");
          assertThat(authenticate(client, SCRAM_BEGINNING)).isEqualTo(Errors.NONE);
        }
        case FAILED -> {
          choose(client, "PLAIN");
          assertThat(authenticate(client, "\0alice\0guess"))
              .isEqualTo(Errors.SASL_AUTHENTICATION_FAILED);
        }
        case DONE -> {
          choose(client, "PLAIN");
          assertThat(authenticate(client, "\0alice\0secret")).isEqualTo(Errors.NONE);
        }
        case EXPIRED -> {
          DONE.reach(client);
          PASSED_NANOS.addAndGet(SESSION.toNanos());
        }
        case RENEWING -> {
          EXPIRED.reach(client);
          choose(client, "PLAIN");
        }
      }
    }

    boolean isAnswered(ApiKeys api) {
      return switch (this) {
        case NONE -> api == ApiKeys.API_VERSIONS || api == ApiKeys.SASL_HANDSHAKE;
        case MECHANISM_CHOSEN, CHALLENGED, RENEWING ->
            api == ApiKeys.SASL_AUTHENTICATE || api == ApiKeys.API_VERSIONS;
        case EXPIRED -> api == ApiKeys.SASL_HANDSHAKE;
        case FAILED -> false;
        case DONE -> true;
      };
    }
  }

  private static final AtomicLong PASSED_NANOS = new AtomicLong();

  @TempDir private static Path directory;
  private static WireNode node;
  private static List<ApiVersion> served;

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
                    + " user_alice=\"secret\";",
                "connection.failed.authentication.delay.ms",
                "0",
                // The test moves the clock ahead of open connections.
                "connections.max.idle.ms",
                "-1",
                "connections.max.reauth.ms",
                Long.toString(SESSION.toMillis())),
            new MovedClock());
    try (RawClient client = node.connect()) {
      served =
          List.copyOf(
              ((ApiVersionsResponseData)
                      client.ask(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData()))
                  .apiKeys());
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheseApisAreAnswered(Login login) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (ApiVersion range : served) {
      ApiKeys api = ApiKeys.forId(range.apiKey());
      int first = Math.max(range.minVersion(), api.oldestVersion());
      for (int version = first; version <= range.maxVersion(); version++) {
        if (isAnswered(login, api, (short) version) != login.isAnswered(api)) {
          wrong.add(api + " " + version);
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void apiVersionsDuringAuthenticationGetsAnErrorAndEndsTheConnection() throws IOException {
    try (RawClient client = node.connect()) {
      Login.MECHANISM_CHOSEN.reach(client);

      ApiVersionsResponseData response =
          (ApiVersionsResponseData)
              client.ask(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());

      assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.ILLEGAL_SASL_STATE);
      assertThatThrownBy(client::receiveFrame)
          .isInstanceOfAny(EOFException.class, SocketException.class);
    }
  }

  private static boolean isAnswered(Login login, ApiKeys api, short version) throws IOException {
    try (RawClient client = node.connect()) {
      login.reach(client);
      client.sendBytes(SampleRequest.bytes(api, version, Uuid.randomUuid()));
      client.receiveFrame();
      return true;
    } catch (EOFException | SocketException closed) {
      return false;
    }
  }

  private static void choose(RawClient client, String mechanism) throws IOException {
    SaslHandshakeResponseData response =
        (SaslHandshakeResponseData)
            client.ask(
                ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism(mechanism));
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
  }

  private static Errors authenticate(RawClient client, String message) throws IOException {
    SaslAuthenticateResponseData response =
        (SaslAuthenticateResponseData)
            client.ask(
                ApiKeys.SASL_AUTHENTICATE,
                2,
                new SaslAuthenticateRequestData()
                    .setAuthBytes(message.getBytes(StandardCharsets.UTF_8)));
    return Errors.forCode(response.errorCode());
  }

  /** The machine's clock, moved ahead. */
  private static final class MovedClock implements Clock {
    @Override
    public long nowMs() {
      return SystemClock.INSTANCE.nowMs() + Duration.ofNanos(PASSED_NANOS.get()).toMillis();
    }

    @Override
    public long nanoTime() {
      return SystemClock.INSTANCE.nanoTime() + PASSED_NANOS.get();
    }
  }
}
