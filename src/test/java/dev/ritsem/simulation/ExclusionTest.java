package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Operators are told of everything that the simulation leaves out, and of nothing obsolete. */
class ExclusionTest {
  private static final Path GUARANTEES = Path.of("docs/concepts/guarantees.md");
  private static final Path SIMULATION = Path.of("src/test/java/dev/ritsem/simulation");
  private static final Pattern ITEM = Pattern.compile("(?m)^- (?:\\*\\*([^*]+)\\.\\*\\*|(.*))");

  @Test
  void theExclusionsAreExactlyTheDocumentedLimitations() throws IOException {
    String page = Files.readString(GUARANTEES);
    int from = page.indexOf("\n## Limitations\n");
    List<String> documented =
        ITEM.matcher(page.substring(from, page.indexOf("\n## ", from + 1)))
            .results()
            .map(item -> item.group(1) == null ? item.group(2) : item.group(1))
            .toList();

    assertThat(documented)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Exclusion.values()).map(Exclusion::limitation).toList());
  }

  @Test
  void theSimulationConsultsEachExclusion() throws IOException {
    StringBuilder sources = new StringBuilder();
    try (Stream<Path> files = Files.list(SIMULATION)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sources.append(Files.readString(file));
      }
    }

    assertThat(Exclusion.values())
        .allMatch(exclusion -> sources.indexOf("Exclusion." + exclusion) >= 0);
  }
}
