package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.broker.log.disk.LogFileNames;
import dev.ritsem.testing.KafkaData;
import dev.ritsem.testing.OldMessages;
import dev.ritsem.tool.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The report of {@code takeover --check} on the log directories of an Apache Kafka node. */
class TakeoverCheckTest {
  @TempDir Path directory;

  @Test
  void itNamesIgnoredSettingsAndNewPortsAndGivesAVerdict() throws IOException {
    assertThat(check("num.io.threads=16"))
        .contains("num.io.threads", "localhost:8080", "ritsem.rest.port", "can be taken over");
  }

  @Test
  void itNamesNoHttpPortIfHttpIsDisabled() throws IOException {
    assertThat(check("ritsem.http.address=")).doesNotContain("HTTP");
  }

  @Test
  void theVerdictIsAvailableAsJson() throws IOException {
    JsonNode result = new JsonMapper().readTree(check("num.io.threads=16", "-o", "json"));
    assertThat(result.path("result").asText()).isEqualTo("possible");
    assertThat(result.toString()).contains("num.io.threads");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oldMessageFormatsPreventTheTakeover(boolean checkOnly) throws IOException {
    Path settings = kafkaNode("");
    write("a/legacy-0", 0, OldMessages.of(0, 0, 100, 10));
    write("a/legacy-0", 100, OldMessages.of(1, 100, 20, 10));
    write("a/legacy-0", 120, OldMessages.of(2, 120, 5, 10));
    write("b/__consumer_offsets-77", 0, OldMessages.of(1, 0, 3, 0));
    write("b/gone-0.0123-delete", 0, OldMessages.of(1, 0, 3, 0));

    ToolRun run =
        checkOnly
            ? ToolRun.of("takeover", "--config", settings.toString(), "--check")
            : ToolRun.of("takeover", "--config", settings.toString());

    assertThat(run.exitCode()).as("%s", run).isEqualTo(ExitCode.FAILED);
    assertThat(run.out())
        .contains("legacy-0 (offsets 0-119)", "__consumer_offsets-77 (offsets 0-2)")
        .contains("#old-message-formats", "Nothing was changed")
        .doesNotContain("gone-0");
    assertThat(directory.resolve("a/ritsem-takeover")).doesNotExist();
  }

  private void write(String partition, long baseOffset, byte[] segment) throws IOException {
    Path files = Files.createDirectories(directory.resolve(partition));
    Files.write(LogFileNames.file(files, baseOffset, LogFileNames.LOG), segment);
  }

  private Path kafkaNode(String setting) throws IOException {
    KafkaData.STOPPED.unpackTo(directory);
    return Files.writeString(
        directory.resolve("server.properties"),
        """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@127.0.0.1:9093
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        log.dirs=%s,%s
        %s
        """
            .formatted(directory.resolve("a"), directory.resolve("b"), setting));
  }

  private String check(String setting, String... options) throws IOException {
    Path settings = kafkaNode(setting);
    ToolRun run =
        ToolRun.of(
            ToolRun.with(
                new String[] {"takeover", "--check", "--config", settings.toString()}, options));
    assertThat(run.exitCode()).as("%s", run).isEqualTo(ExitCode.OK);
    return run.out();
  }
}
