package dev.ritsem.broker.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginContext;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the holder of a valid Kerberos ticket can make a node keep. */
@Tag("pre-merge")
class KerberosExchangeTest {
  @TempDir private static Path directory;
  private static KerberosCenter center;
  private static ListenerSecurity security;
  private static Subject alice;

  @BeforeAll
  static void start() throws Exception {
    center = KerberosCenter.start(directory, "alice", "bob");
    security =
        new ListenerSecurity(
            NodeSettings.of(
                Map.of(
                    "sasl.enabled.mechanisms",
                    "GSSAPI",
                    "sasl.kerberos.service.name",
                    "kafka",
                    "listener.name.inside.gssapi.sasl.jaas.config",
                    center.login(KerberosCenter.NODE))),
            "INSIDE",
            SecurityProtocol.SASL_PLAINTEXT,
            (user, scram) -> null);
    alice = login("alice");
  }

  private static Subject login(String user) throws Exception {
    JaasContext jaas =
        JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(center.login(user))));
    LoginContext login = new LoginContext(jaas.name(), null, null, jaas.configuration());
    login.login();
    return login.getSubject();
  }

  @AfterAll
  static void stop() throws Exception {
    security.close();
    center.stop();
  }

  /** The JDK notices a replay only under the same key of its cache, and never removes a key. */
  @ParameterizedTest
  @ValueSource(strings = {"localhost", "EXAMPLE.COM"})
  void anotherServiceNameGetsNoPlaceOfItsOwnInTheReplayCache(String part) {
    byte[] token = answer(client(false), new byte[0]);
    accepted(exchange(), token);

    assertRefused(renamed(token, part));
  }

  @Test
  void aLongServiceNameGetsNoPlaceOfItsOwnInTheReplayCache() {
    byte[] token = answer(client(false), new byte[0]);
    KerberosName invented = new KerberosName("kafka", "x".repeat(60_000), "EXAMPLE.COM");
    accepted(exchange(), ServiceTickets.addressedTo(invented, token));

    assertRefused(token);
  }

  /** The JDK chooses its replay cache once, so this needs a JVM with the launcher's options. */
  @Test
  void aFloodOfLoginsIsRefusedAndReplaysStillAre(@TempDir Path own) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    Files.readAllLines(Path.of("scripts/ritsem")).stream()
        .map(String::strip)
        .filter(line -> line.startsWith("-Dsun.security."))
        .forEach(command::add);
    // A small heap has a small cache, but the key distribution center needs large buffers.
    command.addAll(List.of("-Xmx48m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(LoginFlood.class.getName(), own.toString()));
    Path output = own.resolve("output");
    Process program =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(program.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(program.exitValue()).as(Files.readString(output)).isZero();
    } finally {
      program.destroyForcibly();
    }
  }

  static final class LoginFlood {
    private LoginFlood() {}

    public static void main(String[] arguments) throws Exception {
      directory = Path.of(arguments[0]);
      start();
      try {
        flood();
      } finally {
        stop();
      }
    }

    private static void flood() throws Exception {
      byte[] first = answer(client(false), new byte[0]);
      accepted(exchange(), first);
      assertRefused(first);
      assertRefused(renamed(first, "localhost"));

      int attempts = 0;
      while (attempts < 7_000
          && exchange().authenticate(answer(client(false), new byte[0])) != null) {
        attempts++;
      }
      assertThat(attempts).isBetween(4_000, 6_000);
      assertRefused(first);

      Subject bob = login("bob");
      SaslClient client = client(bob, true);
      SaslExchange exchange = exchange();
      byte[] challenge = new byte[0];
      while (!exchange.isAuthenticated()) {
        challenge = accepted(exchange, answer(bob, client, challenge));
      }
      assertThat(exchange.principal()).hasToString("User:bob");
    }
  }

  /** A replay gets an error, or no response if the JVM lets Kafka read Kerberos error codes. */
  private static void assertRefused(byte[] token) {
    SaslExchange exchange = exchange();
    exchange.authenticate(token);

    assertThat(exchange.isAuthenticating()).as("goes on with a replay").isFalse();
    assertThat(exchange.isAuthenticated()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTicketForAnAliasOfTheNodeIsAccepted(boolean mutual) {
    SaslClient client = client(mutual);
    SaslExchange exchange = exchange();

    byte[] challenge = accepted(exchange, renamed(answer(client, new byte[0]), "localhost"));
    while (!exchange.isAuthenticated()) {
      challenge = accepted(exchange, answer(client, challenge));
    }

    assertThat(exchange.principal()).hasToString("User:alice");
    assertThat(exchange.heldBytes()).isZero();
  }

  @Test
  void theTicketIsChargedUntilTheExchangeEnds() {
    SaslClient client = client(true);
    SaslExchange exchange = exchange();
    byte[] token = answer(client, new byte[0]);

    byte[] challenge = accepted(exchange, token);
    long held = exchange.heldBytes();
    accepted(exchange, answer(client, challenge));

    assertThat(exchange.isAuthenticating()).isTrue();
    assertThat(exchange.heldBytes()).isEqualTo(held).isGreaterThan(token.length);
  }

  @Test
  void aTruncatedTokenIsRefused() {
    byte[] token = answer(client(false), new byte[0]);

    for (int length : new int[] {0, 1, 2, 3, 20, token.length - 1}) {
      assertThat(exchange().authenticate(Arrays.copyOf(token, length)))
          .extracting(SaslAuthenticateResponseData::errorCode)
          .isEqualTo(ErrorCode.SASL_AUTHENTICATION_FAILED.code());
    }
  }

  private static byte[] renamed(byte[] token, String part) {
    String text = new String(token, ISO_8859_1);
    assertThat(text).contains(part);
    return text.replace(part, "X".repeat(part.length())).getBytes(ISO_8859_1);
  }

  private static byte[] accepted(SaslExchange exchange, byte[] message) {
    SaslAuthenticateResponseData response = Objects.requireNonNull(exchange.authenticate(message));
    assertThat(response.errorCode()).isZero();
    return response.authBytes();
  }

  private static SaslExchange exchange() {
    SaslExchange exchange =
        security.newExchange(InetAddress.getLoopbackAddress(), new ManualClock(0));
    exchange.handshake("GSSAPI", false);
    return exchange;
  }

  private static SaslClient client(boolean mutual) {
    return client(alice, mutual);
  }

  private static SaslClient client(Subject user, boolean mutual) {
    Map<String, String> options = Map.of(Sasl.SERVER_AUTH, String.valueOf(mutual));
    return SecurityManagerCompatibility.get()
        .callAs(
            user,
            () ->
                Sasl.createSaslClient(
                    new String[] {"GSSAPI"}, null, "kafka", "localhost", options, null));
  }

  private static byte[] answer(SaslClient client, byte[] challenge) {
    return answer(alice, client, challenge);
  }

  private static byte[] answer(Subject user, SaslClient client, byte[] challenge) {
    byte[] answer =
        SecurityManagerCompatibility.get().callAs(user, () -> client.evaluateChallenge(challenge));
    return answer == null ? new byte[0] : answer;
  }
}
