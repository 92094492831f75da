package dev.ritsem.tool.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.connect.WorkerCredentials;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WorkerSecretTest {
  private static final URI LEADER = URI.create("http://leader:8083/connectors?forward=true");

  private final WorkerSecret secret = new WorkerSecret(Map.of(WorkerCredentials.SETTING, "secret"));

  @Test
  void onlyAWorkerWithThePasswordIsTrusted() {
    assertThat(secret.isKnownAt(LEADER, url -> respond("leader", "secret", url))).isTrue();
    assertThat(secret.isKnownAt(LEADER, url -> respond("leader", "guess", url))).isFalse();
    assertThat(secret.isKnownAt(LEADER, url -> Map.of())).isFalse();
  }

  @Test
  void aChallengeCannotBeRelayedToAnotherWorker() {
    assertThat(secret.isKnownAt(LEADER, url -> respond("other", "secret", url))).isFalse();
  }

  @Test
  void aProofCannotBeReplayed() {
    Map<String, String> recorded = new HashMap<>();
    assertThat(
            secret.isKnownAt(
                LEADER,
                url -> {
                  recorded.putAll(respond("leader", "secret", url));
                  return recorded;
                }))
        .isTrue();

    assertThat(secret.isKnownAt(LEADER, url -> recorded)).isFalse();
  }

  private static Map<String, String> respond(String host, String password, URI url) {
    WorkerAuthentication worker = new WorkerAuthentication();
    worker.configure(
        Map.of(
            WorkerCredentials.SETTING,
            password,
            "rest.advertised.host.name",
            host,
            "rest.advertised.port",
            "8083"));
    return Map.of(WorkerSecret.PROOF, worker.proof(url.getQuery().split("=", 2)[1]));
  }
}
