package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import dev.ritsem.tool.cli.command.ExitCode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Any export can be applied to an empty cluster. The registries are random: with histories that
 * break their levels, deleted versions, contexts, rules, old names, and references to any version.
 */
@Tag("pre-merge")
@Timeout(180)
class ExportPropertyTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final List<String> SUBJECTS =
      List.of("a-value", "b", "c.D", "e", "f", "g", ":.test:a-value", ":.test:h");
  private static final List<String> LEVELS = List.of("NONE", "BACKWARD", "FULL_TRANSITIVE");
  private static final int STEPS = 40;

  private record Registered(String subject, int version, String name) {}

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void anExportCanBeAppliedToAnEmptyCluster(long seed, @TempDir Path directory) throws Exception {
    String source = "127.0.0.1:" + FreePorts.next();
    String target = "127.0.0.1:" + FreePorts.next();
    try (StartedNode from = node(source, directory.resolve("from"));
        StartedNode to = node(target, directory.resolve("to"))) {
      fill(source, new Random(seed));
      String files = ToolRun.at(from.bootstrapServers(), "", "export").out();

      ToolRun applied = ToolRun.at(to.bootstrapServers(), files, "apply", "-f", "-", "--yes");

      assertThat(applied.exitCode()).as(applied.out() + applied.err()).isEqualTo(ExitCode.OK);
      for (StartedNode node : List.of(from, to)) {
        assertThat(ToolRun.at(node.bootstrapServers(), files, "plan", "-f", "-").exitCode())
            .isEqualTo(ExitCode.OK);
      }
      assertThat(latest(target)).isNotEmpty().isEqualTo(latest(source));
    }
  }

  @Test
  void anExportNamesTheGlobalConfigurationThatItOmits(@TempDir Path directory) throws Exception {
    String address = "127.0.0.1:" + FreePorts.next();
    try (StartedNode node = node(address, directory)) {
      assertThat(ToolRun.at(node.bootstrapServers(), "", "export").err()).doesNotContain("global");

      call(address, "PUT", "/config", "{\"compatibility\":\"FULL\"}");

      assertThat(ToolRun.at(node.bootstrapServers(), "", "export").err())
          .contains("global configuration", "PUT /config", "{\"compatibility\":\"FULL\"}");
    }
  }

  private static StartedNode node(String address, Path data) {
    return StartedNode.with(
        "log.dirs=" + data,
        "ritsem.http.address=" + address,
        "ritsem.registry.port=0",
        "ritsem.rest.port=0");
  }

  private static void fill(String node, Random random) throws Exception {
    List<Registered> all = new ArrayList<>();
    for (int step = 0; step < STEPS; step++) {
      String subject = SUBJECTS.get(random.nextInt(SUBJECTS.size()));
      String name = (random.nextInt(10) == 0 ? "old-name.R" : "R") + step;
      ObjectNode body = JSON.createObjectNode();
      ObjectNode schema = JSON.createObjectNode().put("type", "record").put("name", name);
      ArrayNode fields = schema.putArray("fields");
      if (!all.isEmpty() && random.nextBoolean()) {
        Registered used = all.get(random.nextInt(all.size()));
        fields.addObject().put("name", "used").put("type", used.name());
        body.putArray("references")
            .addObject()
            .put("name", used.name())
            .put(
                "subject", used.subject().startsWith(":") ? used.subject() : ":.:" + used.subject())
            .put("version", used.version());
      }
      if (random.nextInt(5) == 0) {
        body.putObject("ruleSet").putArray("domainRules").addObject().put("name", name);
      }
      JsonNode added =
          call(
              node,
              "POST",
              "/subjects/" + subject + "/versions?force=true",
              body.put("schema", schema.toString()).toString());
      if (added.has("version") && random.nextInt(5) == 0) {
        call(node, "DELETE", "/subjects/" + subject + "/versions/" + added.get("version"), "");
      } else if (added.has("version")) {
        all.add(new Registered(subject, added.get("version").asInt(), name));
      }
      call(
          node,
          "PUT",
          "/config/" + subject,
          "{\"compatibility\":\"%s\"}".formatted(LEVELS.get(random.nextInt(LEVELS.size()))));
    }
    assertThat(all).hasSizeGreaterThan(STEPS / 2);
  }

  /** What each subject means: its latest schema with all that it uses, its rules and its level. */
  private static Map<String, List<JsonNode>> latest(String node) throws Exception {
    Map<String, List<JsonNode>> subjects = new TreeMap<>();
    for (JsonNode subject : call(node, "GET", "/subjects", "")) {
      JsonNode version =
          call(
              node,
              "GET",
              "/subjects/" + subject.asText() + "/versions/latest?format=resolved",
              "");
      subjects.put(
          subject.asText(),
          List.of(
              version.required("schema"),
              version.path("ruleSet"),
              call(node, "GET", "/config/" + subject.asText(), "")));
    }
    return subjects;
  }

  private static JsonNode call(String node, String method, String path, String body)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + node + "/registry" + path))
            .method(method, BodyPublishers.ofString(body))
            .build();
    return JSON.readTree(HTTP.send(request, BodyHandlers.ofString()).body());
  }
}
