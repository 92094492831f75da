package dev.ritsem.tool.cli;

import static dev.ritsem.tool.cli.ToolRun.with;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** The top and find commands, and the output conventions of the operator's commands. */
@Tag("pre-merge")
@RitsemTest(settings = "offsets.topic.num.partitions=1")
@Timeout(120)
class OverviewToolsTest {
  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) throws Exception {
    servers = started;
    LaggingGroup.create(servers);
  }

  @Test
  void namesOfClientsReachTheTerminalWithoutControlCharacters() throws Exception {
    String group = "eve\u001b]0;title\u0007\u009b";
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      admin
          .alterConsumerGroupOffsets(
              group,
              Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(LaggingGroup.RECORDS)))
          .all()
          .get();

      for (String line :
          List.of(
              "groups --list", "groups --describe --all-groups", "find eve", "find eve -o json")) {
        String[] words = line.split(" ", -1);
        ToolRun run = client(words[0], Arrays.copyOfRange(words, 1, words.length));
        assertThat(run.out() + run.err())
            .as(line)
            .contains("eve\\u001")
            .doesNotContainPattern("[\u001b\u0007\u009b]");
      }
      admin.deleteConsumerGroups(List.of(group)).all().get();
    }
  }

  @Test
  void topShowsTopicsGroupsAndClients() {
    assertThat(client("top", "--count", "1").out())
        .containsPattern("orders +0")
        .contains("billing")
        .contains(" 15 ")
        .containsPattern("ritsem-tool +User:ANONYMOUS +1 ")
        .doesNotContain("Could not list the clients");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "health",
        "health orders-0",
        "top --count 1",
        "find orders",
        "can-restart 1 --accept-outage",
        "health --checks",
        "move",
        "elect orders",
        "disks",
        "voters",
        "tail orders --latest 1 --max 1"
      })
  void everyCommandPrintsJsonAndYaml(String line) throws Exception {
    String[] words = line.split(" ", 2);
    List<String> options = new ArrayList<>(List.of((words.length > 1 ? words[1] : "").split(" ")));
    options.removeIf(String::isEmpty);
    options.add("--output");

    ToolRun json = client(words[0], with(options.toArray(String[]::new), "json"));
    ToolRun yaml = client(words[0], with(options.toArray(String[]::new), "yaml"));

    assertThat(json.exitCode()).as(json.err()).isEqualTo(ExitCode.OK);
    Object asYaml = new Yaml().load(yaml.out());
    assertThat(shape(new ObjectMapper().valueToTree(asYaml)))
        .isEqualTo(shape(new ObjectMapper().readTree(json.out())));
  }

  @Test
  void findGivesNamesToPeopleAndToScripts() {
    assertThat(client("find", "ord").out()).isEqualTo("topic orders\n");
    assertThat(client("find", "--names", "--kind", "group").out()).isEqualTo("billing\n");
    assertThat(client("find", "ord", "--output", "yaml").out())
        .isEqualTo("- kind: topic\n  name: orders\n");
    assertThat(client("find", "zzz").exitCode()).isEqualTo(ExitCode.FAILED);
  }

  /** What does not change between two runs. */
  private static String shape(JsonNode value) {
    List<String> names = new ArrayList<>();
    value.fieldNames().forEachRemaining(names::add);
    return value.getNodeType() + " " + names;
  }

  private static ToolRun client(String command, String... arguments) {
    return ToolRun.at(servers, "", command, arguments);
  }
}
