package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The guides show nothing that is not run: every Java snippet stands, line by line and without
 * regard to indentation, in a test of this package.
 */
class SnippetsTest {
  private static final Path GUIDES = Path.of("docs/guides");
  private static final Path TESTS = Path.of("src/test/java/dev/ritsem/docs");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "../../README.md",
        "develop/add-the-library.md",
        "develop/configure.md",
        "develop/produce.md",
        "develop/consume.md",
        "develop/serialize.md",
        "develop/exactly-once.md",
        "develop/cluster-sharding.md",
        "develop/projections.md",
        "develop/admin.md",
        "develop/client-metrics.md",
        "develop/tracing.md",
        "develop/embed-a-node.md",
        "develop/test.md",
        "develop/queues.md",
        "develop/state.md",
        "develop/state-operators.md",
        "develop/event-sourcing.md",
        "migrate/from-alpakka-kafka.md"
      })
  void everySnippetIsPartOfARunningTest(String guide) throws IOException {
    List<List<String>> sources = new ArrayList<>();
    try (Stream<Path> files = Files.list(root().resolve(TESTS))) {
      for (Path file : files.toList()) {
        sources.add(essence(Files.readAllLines(file)));
      }
    }
    List<List<String>> snippets =
        snippets(Files.readAllLines(root().resolve(GUIDES).resolve(guide)));

    assertThat(snippets).as("snippets of %s", guide).isNotEmpty();
    assertThat(snippets)
        .allSatisfy(snippet ->
            assertThat(sources)
                .as("%s: run by none of %s", snippet, TESTS)
                .anyMatch(source -> Collections.indexOfSubList(source, snippet) >= 0));
  }

  @Test
  void theJobQueueOfTheGuideIsAnExample() throws IOException {
    List<String> example =
        essence(
            Files.readAllLines(
                root().resolve("examples/src/main/java/dev/ritsem/examples/JobQueue.java")));
    Path guide = root().resolve(GUIDES).resolve("develop/delayed-delivery.md");

    assertThat(snippets(Files.readAllLines(guide)))
        .as("parts of JobQueue in %s", guide)
        .hasSize(2)
        .allMatch(snippet -> Collections.indexOfSubList(example, snippet) >= 0);
  }

  private static List<List<String>> snippets(List<String> lines) {
    List<List<String>> snippets = new ArrayList<>();
    List<String> open = null;
    for (String line : lines) {
      if (open == null && line.strip().equals("```java")) {
        open = new ArrayList<>();
      } else if (open != null && line.strip().equals("```")) {
        snippets.add(essence(open));
        open = null;
      } else if (open != null) {
        open.add(line);
      }
    }
    return snippets;
  }

  private static List<String> essence(List<String> lines) {
    return lines.stream().map(String::strip).filter(line -> !line.isEmpty()).toList();
  }

  private static Path root() {
    return Path.of(System.getProperty("ritsem.home", "."));
  }
}
