package dev.ritsem.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which passwords are remembered when one user logs in in many ways. */
class RememberedLoginsTest {
  private static final int MAX = 1_000;

  private final ManualClock clock = new ManualClock(0);
  private final HttpLogin login =
      HttpLogin.of(
          NodeSettings.of(
              Map.of(
                  "listeners", "SASL_PLAINTEXT://localhost:0",
                  "sasl.enabled.mechanisms", "PLAIN",
                  "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                      "org.apache.kafka.common.security.plain.PlainLoginModule required"
                          + " user_ada=\"secret\" user_bob=\"secret\";")),
          (user, mechanism) -> null,
          clock);

  @AfterEach
  void close() {
    login.close();
  }

  @Test
  void allSpellingsOfAHeaderAreOneLogin() throws Exception {
    logIn("ada", 0);

    assertThat(login.remembered("bASIC   " + encoded("ada:secret"), null, address(0))).isPresent();
    assertThat(login.remembered("Basic " + encoded("ada:other"), null, address(0))).isEmpty();
    assertThat(login.remembered("Other " + encoded("ada:secret"), null, address(0))).isEmpty();
  }

  @Test
  void theUserWithTheMostLoginsLosesItsOldest() throws Exception {
    logIn("ada", 0);
    for (int client = 0; client < MAX; client++) {
      logIn("bob", client);
    }

    assertThat(isRemembered("ada", 0)).isTrue();
    assertThat(isRemembered("bob", 0)).isFalse();
    assertThat(isRemembered("bob", 1)).isTrue();
  }

  @Test
  void aLoginThatIsCheckedAgainTakesNoMoreRoom() throws Exception {
    logIn("ada", 0);
    for (int check = 0; check < MAX; check++) {
      clock.advanceMs(60_000);
      logIn("ada", 1);
    }

    assertThat(isRemembered("ada", 0)).isTrue();
    assertThat(isRemembered("ada", 1)).isTrue();
  }

  private void logIn(String user, int client) throws UnknownHostException {
    assertThat(login.principal(header(user), null, address(client))).isPresent();
  }

  private boolean isRemembered(String user, int client) throws UnknownHostException {
    return login.remembered(header(user), null, address(client)).isPresent();
  }

  private static String header(String user) {
    return "Basic " + encoded(user + ":secret");
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  private static InetAddress address(int client) throws UnknownHostException {
    return InetAddress.getByAddress(new byte[] {10, 0, (byte) (client >> 8), (byte) client});
  }
}
