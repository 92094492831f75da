package dev.ritsem.multijvm.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.multijvm.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** The container image, run alone and as the Compose file's services. */
@Tag("nightly")
class ContainerImageIT {
  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final String LOCAL_READINESS = "http://localhost:8080/health/ready";
  private static final int TERMINATED = 143;

  private static Path home = Path.of("");

  @RegisterExtension final Containers containers = new Containers();

  @BeforeAll
  static void buildImage(@TempDir Path unpacked) throws IOException {
    home = Containers.buildImage(unpacked);
  }

  @Test
  void oneNodeKeepsItsRecordsWhenItsContainerIsReplaced() {
    List<String> volume = List.of("--volume=data:/var/lib/kafka/data");
    containers.connect(List.of("single"));
    containers.start("single", volume, List.of());
    awaitResponse("single", LOCAL_READINESS);
    assertThat(containers.exec("single", "cat /proc/1/maps"))
        .as("the class archive is in use")
        .containsPattern("/opt/ritsem/cache/ritsem\\.(jsa|aot)");
    containers.exec("single", "ritsem topics --create --topic orders");
    produce("single", "", "hello");
    stopGracefully("single");

    containers.start("single", volume, List.of());
    awaitResponse("single", LOCAL_READINESS);
    assertThat(consume("single", "")).containsExactly("hello");
    stopGracefully("single");
  }

  @Test
  void theServicesOfTheComposeFileFormACluster() throws IOException {
    Object compose = new Yaml().load(Files.readString(home.resolve("conf/docker/compose.yaml")));
    JsonNode services = new ObjectMapper().valueToTree(compose).path("services");
    List<String> hosts = services.properties().stream().map(Map.Entry::getKey).toList();

    checkCluster(
        hosts,
        "--bootstrap-server node3:19092",
        host -> {
          List<String> options = new ArrayList<>();
          JsonNode service = services.path(host);
          service.path("volumes").forEach(volume -> options.add("--volume=" + volume.asText()));
          for (Map.Entry<String, JsonNode> variable : service.path("environment").properties()) {
            options.add("--env=" + variable.getKey() + "=" + variable.getValue().asText());
          }
          containers.start(host, options, List.of());
        },
        host -> awaitResponse(host, LOCAL_READINESS));
  }

  /** Records survive while a node is stopped, and a new container takes over that node's volume. */
  private void checkCluster(
      List<String> hosts, String client, Consumer<String> start, Consumer<String> awaitReady) {
    assertThat(hosts).hasSize(3);
    String first = hosts.get(0);
    String last = hosts.get(2);
    containers.connect(hosts);
    hosts.forEach(start);
    hosts.forEach(awaitReady);
    containers.exec(last, "ritsem topics --create --topic orders --partitions 3 " + client);
    produce(last, client, "before");
    stopGracefully(first);
    produce(last, client, "during");
    start.accept(first);
    awaitReady.accept(first);
    containers.exec(first, "timeout 180 ritsem health --watch --exit-when-healthy " + client);
    assertThat(consume(first, client)).containsExactlyInAnyOrder("before", "during");
    hosts.forEach(this::stopGracefully);
  }

  private void awaitResponse(String host, String url) {
    Deadline.in(START_LIMIT)
        .await(
            host + " responds to " + url,
            () -> containers.responds(host, url),
            () -> containers.log(host));
  }

  private void produce(String host, String client, String value) {
    containers.exec(host, "echo " + value + " | ritsem produce --topic orders " + client);
  }

  private List<String> consume(String host, String client) {
    return containers
        .exec(host, "ritsem consume --topic orders --from-beginning --until-end " + client)
        .lines()
        .toList();
  }

  private void stopGracefully(String host) {
    assertThat(containers.exec(host, "cat /proc/1/status"))
        .as("the node is process 1 and is not root")
        .contains("Name:\tjava", "Uid:\t1000\t1000");
    int exitCode = containers.stop(host);
    String log = containers.log(host);
    assertThat(exitCode).as("exit code after%n%s", log).isEqualTo(TERMINATED);
    assertThat(log).containsPattern("Node.*Stopped");
  }
}
