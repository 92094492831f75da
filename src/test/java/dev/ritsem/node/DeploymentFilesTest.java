package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The Compose file: its nodes have valid settings and form one cluster. */
class DeploymentFilesTest {
  private static final Path CONF = Path.of(System.getProperty("ritsem.home", "."), "conf");

  @Test
  void eachServiceOfTheComposeFileIsAVoter() throws IOException {
    JsonNode services = documents("docker/compose.yaml").get(0).path("services");

    int id = 0;
    for (JsonNode service : services) {
      Map<String, String> settings = new HashMap<>();
      service
          .path("environment")
          .properties()
          .forEach(variable ->
              settings.put(
                  key(variable.getKey().substring("KAFKA_".length())),
                  variable.getValue().asText()));
      id++;
      checkVoter(new SettingsLoader(NodeSettings.catalogue()), settings, id);
    }
    assertThat(id).isEqualTo(3);
  }

  private static List<JsonNode> documents(String file) throws IOException {
    ObjectMapper json = new ObjectMapper();
    List<JsonNode> documents = new ArrayList<>();
    for (Object document : new Yaml().loadAll(Files.readString(CONF.resolve(file)))) {
      documents.add(json.valueToTree(document));
    }
    return documents;
  }

  /** The setting of a variable, as conf/docker/run reads it. */
  private static String key(String variable) {
    return variable.replace('_', '.').toLowerCase(Locale.ROOT);
  }

  private static void checkVoter(SettingsLoader loader, Map<String, String> settings, int id) {
    settings.forEach((key, value) -> loader.value(key, value, "the test"));
    SettingsLoader.Loaded loaded = loader.load();
    assertThat(loaded.warnings()).isEmpty();
    Settings read = loaded.settings();
    BrokerId self = NodeIdentity.nodeId(read);
    ClusterSettings cluster = ClusterSettings.of(read, self);
    assertThat(self.value()).isEqualTo(id);
    assertThat(cluster.voter()).isTrue();
    assertThat(cluster.majority()).isEqualTo(2);
  }
}
