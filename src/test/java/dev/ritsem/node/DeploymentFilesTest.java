package dev.ritsem.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.config.Settings;
import dev.ritsem.config.SettingsLoader;
import dev.ritsem.model.BrokerId;
import dev.ritsem.node.cluster.ClusterSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** The examples for container platforms: their nodes have valid settings and form one cluster. */
class DeploymentFilesTest {
  private static final Path CONF = Path.of(System.getProperty("ritsem.home", "."), "conf");
  private static final Pattern EXPORTED = Pattern.compile("KAFKA_([A-Z_]+)=(\\S+?)[;\\s]");

  @TempDir Path directory;

  @Test
  void eachServiceOfTheComposeFileIsAVoter() throws IOException {
    JsonNode services = documents("docker/compose.yaml").get(0).path("services");

    int id = 0;
    for (JsonNode service : services) {
      Map<String, String> settings = new HashMap<>();
      service
          .path("environment")
          .fields()
          .forEachRemaining(
              variable ->
                  settings.put(
                      key(variable.getKey().substring("KAFKA_".length())),
                      variable.getValue().asText()));
      id++;
      checkVoter(new SettingsLoader(NodeSettings.catalogue()), settings, id);
    }
    assertThat(id).isEqualTo(3);
  }

  @Test
  void eachPodOfTheKubernetesFileIsAVoter() throws IOException {
    ObjectNode resources = JsonNodeFactory.instance.objectNode();
    for (JsonNode document : documents("kubernetes/ritsem.yaml")) {
      resources.set(
          document.path("kind").asText() + " " + document.at("/metadata/name").asText(), document);
    }
    assertThat(resources.fieldNames())
        .toIterable()
        .containsExactlyInAnyOrder(
            "ConfigMap ritsem",
            "Service ritsem",
            "Service ritsem-nodes",
            "PodDisruptionBudget ritsem",
            "StatefulSet ritsem");
    JsonNode nodes = resources.path("StatefulSet ritsem").path("spec");
    assertThat(nodes.path("serviceName").asText()).isEqualTo("ritsem-nodes");
    JsonNode container = nodes.at("/template/spec/containers/0");
    assertThat(List.of("startupProbe", "livenessProbe", "readinessProbe"))
        .allSatisfy(probe -> assertThat(container.has(probe)).isTrue());

    Path file = directory.resolve("server.properties");
    Files.writeString(
        file, resources.path("ConfigMap ritsem").at("/data/server.properties").asText());
    String command = container.at("/command/2").asText();
    for (int pod = 0; pod < nodes.path("replicas").asInt(); pod++) {
      Map<String, String> settings = new HashMap<>();
      Matcher exported =
          EXPORTED.matcher(
              command
                  .replace("$((${HOSTNAME##*-} + 1))", Integer.toString(pod + 1))
                  .replace("$HOSTNAME", "ritsem-" + pod));
      while (exported.find()) {
        settings.put(key(exported.group(1)), exported.group(2));
      }
      checkVoter(new SettingsLoader(NodeSettings.catalogue()).file(file), settings, pod + 1);
    }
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
