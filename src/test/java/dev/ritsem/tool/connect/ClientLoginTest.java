package dev.ritsem.tool.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientLoginTest {
  private static final String PROTOCOL = "security.protocol";
  private static final String JAAS = "sasl.jaas.config";
  private static final String KEYSTORE = "ssl.keystore.location";
  private static final ClientLogin BY_PASSWORD =
      ClientLogin.of(Map.of(PROTOCOL, "SASL_SSL", JAAS, "admin"));
  private static final ClientLogin BY_CERTIFICATE =
      ClientLogin.of(Map.of(PROTOCOL, "SSL", KEYSTORE, "admin", "ssl.key.password", "admin"));

  @Test
  void settingsThatNameNoUserDoNotKeepTheAdministrator() {
    assertThat(worker(BY_PASSWORD, Map.of(KEYSTORE, "own")))
        .containsEntry(JAAS, "connect")
        .containsEntry(KEYSTORE, "own");
    assertThat(worker(BY_CERTIFICATE, Map.of("ssl.keystore.type", "PEM")))
        .doesNotContainValue("admin");
    assertThat(worker(BY_CERTIFICATE, Map.of(JAAS, "own"))).doesNotContainValue("admin");
  }

  @Test
  void anotherUserReplacesTheCredentialsOfTheAdministrator() {
    Map<String, String> certificate = Map.of(PROTOCOL, "SSL", KEYSTORE, "own");
    Map<String, String> password = Map.of(PROTOCOL, "SASL_SSL", JAAS, "own");

    assertThat(worker(BY_PASSWORD, certificate)).isEqualTo(certificate);
    assertThat(worker(BY_PASSWORD, password)).isEqualTo(password);
    assertThat(worker(BY_CERTIFICATE, certificate)).isEqualTo(certificate);
    assertThat(worker(BY_CERTIFICATE, password)).isEqualTo(password);
  }

  private static Map<String, String> worker(ClientLogin command, Map<String, String> own) {
    return command.overriddenBy(own, () -> ClientLogin.of(Map.of(JAAS, "connect"))).security();
  }
}
