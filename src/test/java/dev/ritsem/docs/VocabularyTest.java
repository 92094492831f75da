package dev.ritsem.docs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The wording of documentation, sources and scripts: the terms that Kafka users search for. */
class VocabularyTest {
  private static final Path ROOT = Path.of(System.getProperty("ritsem.home", "")).toAbsolutePath();
  private static final Set<String> SKIPPED = Set.of("target", "data", "node_modules", "venv");

  /** All files in these directories are checked; elsewhere, only Markdown. */
  private static final List<String> SOURCES = List.of("src/main", "conf", "scripts");

  private static final List<Rule> RULES =
      List.of(
          Rule.of("rights", "(?! reserved)", "permissions or ACLs"),
          Rule.of("stranger", "s?", "unauthenticated client"),
          Rule.of("board", "s?", "dashboard"),
          Rule.of("judge", "s?", "third-party client or reference implementation"),
          Rule.of("mend", "s?|ed|ing", "fix or repair"),
          Rule.of("plug-in", "s?", "plugin"),
          Rule.of("storages", "", "storage backends"),
          Rule.of("error", "s? that can pass", "retriable error"),
          Rule.of("trouble", "s?", "error or failure"),
          Rule.of("way", " back", "rollback"),
          Rule.of("stor", "y|ies", "scenario or request sequence"),
          Rule.of("sabotage", "[sd]?", "injected bug or mutation"),
          Rule.of("for", " ever", "forever"),
          Rule.of("dearer", "", "more expensive"),
          Rule.of("highest", " hundredth", "p99"));

  /**
   * A rejected term. Searching for its literal stem first is much faster than the pattern alone.
   */
  private record Rule(String stem, Pattern pattern, String replacement) {
    static Rule of(String stem, String endings, String replacement) {
      // A phrase can continue on the next line of a comment.
      String wrapped = endings.replace(" ", "[\\s*/#]+");
      return new Rule(stem, Pattern.compile("\\b" + stem + "(?:" + wrapped + ")\\b"), replacement);
    }
  }

  @Test
  void textsUseTheStandardTerms() throws IOException {
    List<Path> files = checkedFiles(ROOT);
    List<String> findings = new ArrayList<>();
    for (Path file : files) {
      // The terms are ASCII, and this charset decodes any file.
      for (String finding : findings(Files.readString(ROOT.resolve(file), ISO_8859_1))) {
        findings.add(file + ":" + finding);
      }
    }

    assertThat(files).contains(Path.of("README.md"), Path.of("scripts/ritsem"));
    assertThat(String.join("\n", findings)).as("nonstandard terms").isEmpty();
  }

  @Test
  void findingsNameTheLineAndTheReplacement() {
    assertThat(findings("First line.\nPlug-ins wait for\n * ever."))
        .containsExactly(
            "2: replace 'plug-ins' with plugin", "2: replace 'for\n * ever' with forever");
  }

  @Test
  void partsOfOtherWordsAreAccepted() {
    assertThat(findings("Recommended for every dashboard: history and troubleshooting.")).isEmpty();
  }

  private static List<String> findings(String original) {
    String text = original.toLowerCase(Locale.ROOT);
    List<String> findings = new ArrayList<>();
    for (Rule rule : RULES) {
      Matcher matcher = rule.pattern().matcher(text).useTransparentBounds(true);
      for (int at = text.indexOf(rule.stem()); at >= 0; at = text.indexOf(rule.stem(), at + 1)) {
        if (matcher.region(at, text.length()).lookingAt()) {
          long line = text.substring(0, at + 1).lines().count();
          findings.add(line + ": replace '" + matcher.group() + "' with " + rule.replacement());
        }
      }
    }
    return findings;
  }

  private static List<Path> checkedFiles(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (SKIPPED.contains(name) || (name.startsWith(".") && !name.equals(".github"))) {
          continue;
        }
        Path relative = ROOT.relativize(entry);
        if (Files.isDirectory(entry, NOFOLLOW_LINKS)) {
          files.addAll(checkedFiles(entry));
        } else if (name.endsWith(".md") || SOURCES.stream().anyMatch(relative::startsWith)) {
          files.add(relative);
        }
      }
    }
    return files;
  }
}
