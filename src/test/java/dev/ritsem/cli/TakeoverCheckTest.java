package dev.ritsem.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.testing.KafkaData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  private String check(String setting, String... options) throws IOException {
    KafkaData.STOPPED.unpackTo(directory);
    Path settings =
        Files.writeString(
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
    ToolRun run =
        ToolRun.of(
            ToolRun.with(
                new String[] {"takeover", "--check", "--config", settings.toString()}, options));
    assertThat(run.exitCode()).as("%s", run).isEqualTo(ExitCode.OK);
    return run.out();
  }
}
