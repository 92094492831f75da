package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The project in {@code examples/}, built and tested as its user would: with the artifacts that
 * this build has installed, and nothing else of it.
 */
@Tag("pre-merge")
class ExamplesIT {

  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** Part of what each example prints. */
  private static final Map<String, String> RESULTS =
      Map.of(
          "revenue",
          "closed: {\"customer\":\"Anna\",\"cents\":350}",
          "shopping-cart",
          "Sold so far: {jam=1, scones=4, tea=3}",
          "word-count",
          "3 it",
          "sessions",
          "anna: 3 clicks in 2700 s",
          "file-tail",
          "offset 1: the second line",
          "exactly-once-copy",
          "3000 copies of 3000 records",
          "job-queue",
          "dead letter: hopeless",
          "switch",
          "offset 3: the first order at west");

  private final Path root = Checkout.root();

  @Test
  void theExamplesBuildWithTheArtifactAndWork() throws IOException {

    ExternalProgram.build(root.resolve("examples/pom.xml"), "test").mustSucceed();

    try (Stream<Path> reports = Files.list(root.resolve("examples/target/surefire-reports"))) {
      List<String> names =
          reports
              .map(report -> report.getFileName().toString())
              .filter(name -> name.endsWith(".xml"))
              .toList();
      assertThat(names).as("tests that ran").hasSizeGreaterThanOrEqualTo(5);
    }
  }

  @Test
  @Tag("nightly")
  void eachCommandOfTheExamplesReadmeShowsItsExample() throws IOException {
    List<String> names =
        Pattern.compile("`examples/run ([a-z-]+)`")
            .matcher(Files.readString(root.resolve("examples/README.md")))
            .results()
            .map(command -> command.group(1))
            .toList();
    assertThat(names).containsExactlyInAnyOrderElementsOf(RESULTS.keySet());
    for (String name : names) {
      Verdict run =
          ExternalProgram.execute(
              List.of(root.resolve("examples/run").toString(), name), "", LIMIT);
      assertThat(run.mustSucceed().out()).as(name).contains(RESULTS.get(name));
    }
  }
}
