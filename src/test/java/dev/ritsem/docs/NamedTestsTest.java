package dev.ritsem.docs;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The test classes that the documentation names: they exist, and only contributors see them. */
class NamedTestsTest {
  private static final Path ROOT = Path.of(System.getProperty("ritsem.home", "")).toAbsolutePath();
  private static final String NAME = "([A-Z]\\w*[a-z0-9](?:Test|IT))\\b";
  private static final Pattern ANYWHERE = Pattern.compile("\\b" + NAME);

  /** A name in inline code or in a Maven option, as opposed to a class that an example declares. */
  private static final Pattern REFERENCE = Pattern.compile("(?:`|test=)(?:[a-z]+\\.)*" + NAME);

  private record Mention(Path page, String name) {}

  @Test
  void everyNamedTestExists() throws IOException {
    // The main sources have the test kit's annotation, which is named like a test.
    Set<String> classes = classesIn("src", "multi-jvm-tests", "examples");

    assertThat(
            mentions(
                REFERENCE, "README.md", "CONTRIBUTING.md", "multi-jvm-tests/README.md", "docs"))
        .isNotEmpty()
        .filteredOn(mention -> !classes.contains(mention.name()))
        .as("named tests that do not exist")
        .isEmpty();
  }

  @Test
  void userPagesNameNoTestClass() throws IOException {
    Set<String> tests = classesIn("src/test/java", "multi-jvm-tests/java");

    assertThat(mentions(ANYWHERE, "README.md", "docs"))
        .filteredOn(mention -> tests.contains(mention.name()))
        .isNotEmpty()
        .filteredOn(mention -> !mention.page().startsWith("docs/internals"))
        .as("test classes named outside docs/internals")
        .isEmpty();
  }

  private static List<Mention> mentions(Pattern pattern, String... roots) throws IOException {
    List<Mention> mentions = new ArrayList<>();
    for (Path page : files(".md", roots)) {
      pattern
          .matcher(Files.readString(page))
          .results()
          .forEach(match -> mentions.add(new Mention(ROOT.relativize(page), match.group(1))));
    }
    return mentions;
  }

  private static Set<String> classesIn(String... roots) throws IOException {
    return files(".java", roots).stream()
        .map(file -> file.getFileName().toString().replace(".java", ""))
        .collect(toSet());
  }

  private static List<Path> files(String suffix, String... roots) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String root : roots) {
      try (Stream<Path> tree = Files.walk(ROOT.resolve(root))) {
        tree.filter(file -> file.toString().endsWith(suffix)).forEach(files::add);
      }
    }
    return files;
  }
}
