package dev.ritsem.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.testing.ManualClock;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoredScramCredentialsTest {
  private final ImagePublisher images = new ImagePublisher();

  private byte[] saltOfNobody(Map<String, String> settings) {
    return new StoredScramCredentials(
            images,
            TokenPasswords.of(NodeSettings.of(settings)).orElse(null),
            new ManualClock(1_000))
        .find("nobody", "SCRAM-SHA-512")
        .salt();
  }

  @Test
  void onlyNodesKnowTheSaltOfAUserWhoDoesNotExist() {
    byte[] salt = saltOfNobody(Map.of("delegation.token.secret.key", "secret"));

    assertThat(saltOfNobody(Map.of("delegation.token.secret.key", "secret"))).isEqualTo(salt);
    assertThat(saltOfNobody(Map.of("delegation.token.secret.key", "another"))).isNotEqualTo(salt);
  }
}
