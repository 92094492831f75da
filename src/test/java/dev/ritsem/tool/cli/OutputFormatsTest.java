package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeType;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.output.OutputOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine.Model.CommandSpec;

/** The contract of {@code --output}: one option everywhere, typed values, and no other text. */
@RitsemTest
class OutputFormatsTest {
  /** Commands that run only in the foreground and display their progress. */
  private static final Set<String> FOREGROUND = Set.of("mirror", "demo", "backup run");

  /**
   * Commands that write a data stream whose format is defined by the shell, by Strimzi and by
   * kafka-dump-log.
   */
  private static final Set<String> FIXED_FORMATS = Set.of("completion", "export", "log dump");

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  private static String servers = "";

  @BeforeAll
  static void createData(@BootstrapServers String started) {
    servers = started;
    run("topics --create --topic orders --partitions 1 @");
    run("produce --topic orders @");
    run("consume --topic orders --group billing --from-beginning --max-messages 1 @");
    run("quotas set --user ada --produce 10M @");
    run("users add ada @");
  }

  @Test
  void onlyDataStreamsAndForegroundProcessesLackTheSharedOption() {
    List<String> without = new ArrayList<>();
    for (CommandSpec command : CommandTree.all()) {
      assertThat(command.optionsMap()).doesNotContainKeys("--format", "--json");
      if (command.subcommands().isEmpty()
          && command.mixins().values().stream()
              .noneMatch(mixin -> mixin.userObject() instanceof OutputOption)) {
        without.add(CommandTree.name(command));
      }
    }
    assertThat(without)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(FOREGROUND.stream(), FIXED_FORMATS.stream()).toList());
  }

  @Test
  void aForegroundProcessHasNoResultToFormat() {
    for (String command : List.of("start", "connect start")) {
      ToolRun run = run(command + " -o json");
      assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
      assertThat(run.err()).contains("require --daemon");
    }
  }

  @Test
  void aConfigChangeNamesTheTypeOfItsResource() {
    assertThat(run("configs --alter --broker 1 --add-config log.retention.ms=-1 @").out())
        .isEqualTo("Updated the config of broker 1.\n");
  }

  @Test
  void aChildProcessDoesNotInheritTheOption() {
    for (String option : List.of("-o json", "-ojson", "--output yaml", "--output=JSON")) {
      assertThat(OutputOption.removeFrom(List.of(("start " + option + " -v").split(" ", -1))))
          .containsExactly("start", "-v");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "version, /version, STRING",
    "settings, /0/name, STRING",
    "health @, /nodes/0/up, BOOLEAN",
    "health orders @, '', ARRAY",
    "health orders-0 @, /0/partition, NUMBER",
    "health billing @, /partitions, ARRAY",
    "health --checks @, /0/level, STRING",
    "health --local --data missing, '', ARRAY",
    "can-restart 1 @, /allowed, BOOLEAN",
    "top --count 1 @, '', OBJECT",
    "find orders @, /0/name, STRING",
    "verify orders @, '', OBJECT",
    "disks @, /0, OBJECT",
    "voters @, /0, OBJECT",
    "balance @, '', OBJECT",
    "elect @, /elected, ARRAY",
    "move @, '', ARRAY",
    "move orders --throttle 0 @, /throttle, NUMBER",
    "topics --list @, /0/internal, BOOLEAN",
    "topics --describe --topic orders @, /0/partitions/0/leader, NUMBER",
    "topics --create --if-not-exists --topic new @, /result, STRING",
    "configs --describe --all --topic orders @, /0, OBJECT",
    "configs --alter --topic orders --add-config retention.ms=-1 @, /result, STRING",
    "consume --topic orders --from-beginning --max-messages 1 @, /key, NULL",
    "tail orders --since start @, /offset, NUMBER",
    "produce --topic orders @, /records, NUMBER",
    "cluster down --data missing, /stopped, ARRAY",
    "groups --list @, /0, OBJECT",
    "groups --describe --group billing @, /0, OBJECT",
    "groups --reset-offsets --group billing --all-topics --to-earliest @, /0/partition, NUMBER",
    "transactions list @, '', ARRAY",
    "transactions describe-producers --topic orders --partition 0 @, /0/producerId, NUMBER",
    "transactions find-hanging --topic orders @, '', ARRAY",
    "schemas list @, '', ARRAY",
    "users list @, /0/mechanisms, ARRAY",
    "users password ada @, /result, STRING",
    "quotas list @, /0/value, NUMBER",
    "quotas set --user ada --fetch 1M @, /result, STRING"
  })
  @Tag("pre-merge")
  void standardOutputIsOneTypedDocument(String command, String pointer, JsonNodeType type)
      throws IOException {
    ToolRun json = run(command + " --output json");
    ToolRun yaml = run(command + " -o yaml");

    assertThat(JSON.readTree(json.out()).at(pointer).getNodeType()).as("%s", json).isEqualTo(type);
    JsonNode parsed = JSON.valueToTree(new Yaml().load(yaml.out()));
    assertThat(parsed.at(pointer).getNodeType()).as("%s", yaml).isEqualTo(type);
    assertThat(yaml.out()).doesNotStartWith("{").doesNotStartWith("[ {");
  }

  /** Runs a command in which {@code @} stands for the connection options. */
  private static ToolRun run(String command) {
    return ToolRun.withInput(
        "one line of input\n",
        command.replace("@", "--bootstrap-server " + servers).split(" ", -1));
  }
}
