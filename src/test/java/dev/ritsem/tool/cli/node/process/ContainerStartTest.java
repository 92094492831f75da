package dev.ritsem.tool.cli.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.SettingsLoader;
import dev.ritsem.broker.server.Listener;
import dev.ritsem.broker.server.SocketServerSettings;
import dev.ritsem.node.internal.NodeIdentity;
import dev.ritsem.node.internal.cluster.ClusterSettings;
import dev.ritsem.tool.cli.ToolRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** What the start script of the image makes of a container's variables: see conf/docker/run. */
@Tag("pre-merge")
class ContainerStartTest {
  private static final Path CONF = Path.of(System.getProperty("ritsem.home", "."), "conf");
  private static final long LIMIT_S = 60;

  @TempDir Path home;
  private Path script = Path.of("");

  /** An installation whose launcher prints its arguments. */
  @BeforeEach
  void install() throws IOException {
    script = Files.createDirectories(home.resolve("conf/docker")).resolve("run");
    Files.copy(CONF.resolve("docker/run"), script);
    Path launcher = Files.createDirectories(home.resolve("bin")).resolve("ritsem");
    Files.writeString(launcher, "#!/bin/sh\nprintf '%s\\0' \"$@\"\n");
    for (Path program : List.of(script, launcher)) {
      Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  private List<String> arguments(Map<String, String> variables) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(script.toString()).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
    builder.environment().put("RITSEM_CONFIG", home.resolve("server.properties").toString());
    builder.environment().put("RITSEM_SECRETS", home.resolve("keys").toString());
    builder.environment().putAll(variables);
    Process process = builder.start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(LIMIT_S, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isZero();
    return List.of(out.split("\0", -1)).subList(0, out.split("\0", -1).length - 1);
  }

  @Test
  void passwordsAreNotInTheListOfProcesses() throws Exception {
    List<String> arguments =
        arguments(Map.of("KAFKA_SSL_KEY_PASSWORD", "hidden", "KAFKA_OTHER_TOKEN", "hidden"));

    assertThat(arguments)
        .contains("ssl.key.password=${environment:KAFKA_SSL_KEY_PASSWORD}")
        .noneMatch(argument -> argument.contains("hidden"));
  }

  @Test
  void theProvidersOfTheSettingsFileStay() throws Exception {
    Files.writeString(home.resolve("server.properties"), "config.providers = files\n");

    assertThat(arguments(Map.of("KAFKA_SSL_KEY_PASSWORD", "${files:/run/keys:password}")))
        .contains("config.providers=files,environment")
        .contains("ssl.key.password=${files:/run/keys:password}");
  }

  @Test
  void variablesOfAServiceNamedKafkaAreNoSettings() throws Exception {
    Map<String, String> ofKubernetes =
        Map.of(
            "KAFKA_PORT", "tcp://10.0.0.1:9092",
            "KAFKA_SERVICE_HOST", "10.0.0.1",
            "KAFKA_SERVICE_PORT", "9092",
            "KAFKA_SERVICE_PORT_CLIENTS", "9092",
            "KAFKA_PORT_9092_TCP", "tcp://10.0.0.1:9092",
            "KAFKA_PORT_9092_TCP_PROTO", "tcp",
            "KAFKA_PORT_9092_TCP_PORT", "9092",
            "KAFKA_PORT_9092_TCP_ADDR", "10.0.0.1",
            "KAFKA_UI_PORT", "tcp://10.0.0.2:80",
            "KAFKA_UI_SERVICE_HOST", "10.0.0.2");
    assertThat(arguments(ofKubernetes)).isEqualTo(arguments(Map.of()));

    assertThat(arguments(Map.of("KAFKA_PORT", "9092", "KAFKA_SASL_KERBEROS_SERVICE_NAME", "kafka")))
        .as("settings of Kafka")
        .contains("port=${environment:KAFKA_PORT}")
        .contains("sasl.kerberos.service.name=${environment:KAFKA_SASL_KERBEROS_SERVICE_NAME}");
  }

  @Test
  void theSecuredComposeFileMakesACluster() throws Exception {
    makeKeys();
    JsonNode services = documents("docker/compose-secure.yaml").get(0).path("services");
    int id = 0;
    for (JsonNode service : services) {
      Map<String, String> variables = new HashMap<>();
      service
          .path("environment")
          .properties()
          .forEach(one -> variables.put(one.getKey(), one.getValue().asText()));
      id++;
      checkSecured(arguments(variables), variables, id);
    }
    assertThat(id).isEqualTo(3);
  }

  private void makeKeys() {
    assertThat(ToolRun.of("secure", "init", "--directory", home.resolve("keys").toString()))
        .extracting(ToolRun::exitCode)
        .isEqualTo(0);
  }

  private static List<JsonNode> documents(String file) throws IOException {
    List<JsonNode> documents = new ArrayList<>();
    for (Object document : new Yaml().loadAll(Files.readString(CONF.resolve(file)))) {
      documents.add(new ObjectMapper().valueToTree(document));
    }
    return documents;
  }

  /** The node reads the variables itself; this JVM does not have them. */
  private static void checkSecured(
      List<String> arguments, Map<String, String> variables, int node) {
    List<String> resolved = new ArrayList<>();
    for (String argument : arguments) {
      String text = argument;
      for (Map.Entry<String, String> variable : variables.entrySet()) {
        text = text.replace("${environment:" + variable.getKey() + "}", variable.getValue());
      }
      resolved.add(text);
    }
    assertThat(resolved).noneMatch(argument -> argument.contains("${"));
    SettingsLoader.Loaded loaded =
        StartRequest.readPlain(resolved.toArray(new String[0])).orElseThrow().load();

    assertThat(loaded.warnings()).isEmpty();
    assertThat(SocketServerSettings.of(loaded.settings()).listeners())
        .isNotEmpty()
        .extracting(Listener::securityProtocol)
        .containsOnly("SASL_SSL");
    BrokerId self = NodeIdentity.nodeId(loaded.settings());
    ClusterSettings cluster = ClusterSettings.of(loaded.settings(), self);
    assertThat(self.value()).isEqualTo(node);
    assertThat(cluster.voter()).isTrue();
    assertThat(cluster.majority()).isEqualTo(2);
  }
}
