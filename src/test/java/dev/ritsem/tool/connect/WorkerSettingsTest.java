package dev.ritsem.tool.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.connect.WorkerCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerSettingsTest {
  private static final ClientLogin LOGIN =
      ClientLogin.of(
          Map.of(
              "bootstrap.servers", "kafka:9093",
              "security.protocol", "SASL_SSL",
              "sasl.jaas.config", "secret",
              "request.timeout.ms", "30000"));

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 2", "5, 3"})
  void theTopicsHaveReplicasOnAsManyNodesAsThereAre(int nodes, String replicas) {
    assertThat(
            WorkerSettings.of(
                LOGIN, nodes, "127.0.0.1", 8083, new ConnectDirectory(Path.of("connect"))))
        .containsEntry("config.storage.replication.factor", replicas)
        .containsEntry("offset.storage.replication.factor", replicas)
        .containsEntry("status.storage.replication.factor", replicas);
    assertThat(MirrorSettings.of(LOGIN, LOGIN, List.of(".*"), List.of(".*"), 4, nodes))
        .containsEntry("replication.factor", replicas)
        .containsEntry("offset-syncs.topic.replication.factor", replicas);
  }

  /** Connect gives its own login only to the clients of its three topics. */
  @Test
  void theClientsOfConnectorsLogInAsTheWorkerDoes() {
    Map<String, String> settings =
        WorkerSettings.of(LOGIN, 1, "127.0.0.1", 8083, new ConnectDirectory(Path.of("connect")));

    for (String prefix : List.of("", "producer.", "consumer.", "admin.")) {
      assertThat(settings)
          .containsEntry(prefix + "bootstrap.servers", "kafka:9093")
          .containsEntry(prefix + "security.protocol", "SASL_SSL")
          .containsEntry(prefix + "sasl.jaas.config", "secret")
          .doesNotContainKey(prefix + "request.timeout.ms");
    }
  }

  @Test
  void connectorsReadOnlyWhatIsMeantForThem(@TempDir Path root) throws IOException {
    ConnectDirectory directory = new ConnectDirectory(root);
    directory.prepareWorker();

    Map<String, String> settings = WorkerSettings.of(LOGIN, 1, "127.0.0.1", 8083, directory);

    assertThat(
            settings.getOrDefault("config.providers.file.param.allowed.paths", "").split(",", -1))
        .contains(directory.secrets().toString())
        .doesNotContain(root.toString());
    assertThat(settings)
        .containsEntry("config.providers.env.param.allowlist.pattern", "CONNECT_.*");
  }

  @Test
  void otherExtensionsDoNotReplaceThePasswordCheck() {
    Map<String, String> settings =
        new HashMap<>(Map.of("rest.extension.classes", "com.example.Audit"));

    WorkerSettings.requirePassword(settings, new WorkerCredentials("secret"));

    assertThat(settings)
        .containsEntry(
            "rest.extension.classes", "com.example.Audit," + ConnectDirectory.AUTHENTICATION);
  }
}
