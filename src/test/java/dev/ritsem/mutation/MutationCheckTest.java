package dev.ritsem.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MutationCheckTest {
  private static final Path ROOT = Path.of(System.getProperty("ritsem.home", "")).toAbsolutePath();
  private static final String LISTED = "survivor Core.advance NegateConditionals: only logs";

  @Test
  void eachSurvivorNeedsAnEntryOfItsOwn() throws Exception {
    assertThat(problems(2, 2, "threshold 50", LISTED, LISTED)).isEmpty();
    assertThat(problems(2, 2, "threshold 50", LISTED))
        .singleElement()
        .asString()
        .contains("Add a test", "Core.advance NegateConditionals", "line 7");
  }

  @Test
  void aStaleEntryFails() throws Exception {
    assertThat(problems(2, 0, LISTED)).singleElement().asString().startsWith("Remove the entry");
  }

  @Test
  void listedSurvivorsCountAgainstTheThreshold() throws Exception {
    assertThat(problems(1, 1, "threshold 51", LISTED)).singleElement().asString().contains("51 %");
    assertThat(problems(0, 0, "threshold 51")).hasSize(1);
  }

  @Test
  void anEntryNeedsAReason() {
    assertThatThrownBy(() -> MutationPart.parse(List.of("survivor Core.advance Math:")))
        .hasMessageContaining("REASON");
  }

  /** PIT ignores a pattern that matches nothing, so a renamed class would drop out unnoticed. */
  @Test
  void thePartsNameOnlyClassesThatExist() throws IOException {
    Set<String> sources;
    try (Stream<Path> files = Files.walk(ROOT.resolve("src"))) {
      sources = files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
    }
    try (Stream<Path> files = Files.list(ROOT.resolve("mutation-tests"))) {
      for (Path file : files.toList()) {
        MutationPart part = MutationPart.parse(Files.readAllLines(file));
        assertThat(Stream.concat(part.classes().stream(), part.tests().stream()))
            .filteredOn(name -> !sources.contains(name + ".java"))
            .as("missing classes in %s", file)
            .isEmpty();
      }
    }
  }

  private static List<String> problems(int killed, int survived, String... part) throws Exception {
    String mutation =
        """
        <mutation detected='%s'><mutatedClass>dev.ritsem.Core</mutatedClass>
        <mutatedMethod>lambda$advance$3</mutatedMethod><lineNumber>7</lineNumber>
        <mutator>org.pitest.NegateConditionalsMutator</mutator>
        <description>negated conditional</description></mutation>
        """;
    String report =
        "<mutations>"
            + mutation.replace("%s", "true").repeat(killed)
            + mutation.replace("%s", "false").repeat(survived)
            + "</mutations>";
    return new MutationCheck(new ByteArrayInputStream(report.getBytes(StandardCharsets.UTF_8)))
        .problems(MutationPart.parse(List.of(part)));
  }
}
