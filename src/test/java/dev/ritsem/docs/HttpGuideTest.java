package dev.ritsem.docs;

import static dev.ritsem.testing.Patience.awaitAsserted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testkit.ClusterPlan;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.RitsemCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the HTTP guide's commands in order and compares their output with the guide's. */
@Tag("pre-merge")
@Timeout(180)
class HttpGuideTest {
  private static final Path GUIDE =
      Path.of(System.getProperty("ritsem.home", "."), "docs/guides/develop/http.md");
  private static final String URL = "localhost:8082";

  /** A shell block, followed by a text block unless the command prints nothing. */
  private static final Pattern EXAMPLE =
      Pattern.compile("(?s)```sh\n(.*?)```(?:\n\n```text\n(.*?)\n```)?");

  /** A command as it stands in the guide, and what it prints. */
  private record Example(String command, String output) {}

  @Test
  void theCommandsPrintWhatTheGuideShows() throws Exception {
    List<Example> examples = examples(Files.readString(GUIDE));
    assertThat(examples).hasSizeGreaterThan(3);
    int port = FreePorts.next();
    try (RitsemCluster cluster =
        RitsemCluster.start(
            ClusterPlan.of(1)
                .with("ritsem.http.address", "127.0.0.1:" + FreePorts.next())
                .with("ritsem.registry.port", "0")
                .with("ritsem.rest.port", Integer.toString(port)))) {
      String own = "127.0.0.1:" + port;
      awaitAsserted(() -> URI.create("http://" + own + "/openapi").toURL().openStream().close());

      for (Example example : examples) {
        assertThat(run(example.command().replace(URL, own)).replace(own, URL))
            .as(example.command())
            .matches(Pattern.quote(example.output()).replace("…", "\\E.*\\Q"));
      }
      assertThat(cluster.runningNodes()).hasSize(1);
    }
  }

  private static List<Example> examples(String guide) {
    return EXAMPLE
        .matcher(guide)
        .results()
        .map(block -> new Example(block.group(1), Objects.requireNonNullElse(block.group(2), "")))
        .toList();
  }

  private static String run(String command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder("bash", "-c", command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return output.strip();
  }
}
