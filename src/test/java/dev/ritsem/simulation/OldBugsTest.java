package dev.ritsem.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.QuietLogs;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Mutation tests of the simulations: each {@link OldBug} is compiled into the product again, and
 * must be found within 200 seeds. {@code -Dritsem.simulation.bugs=REGEX} selects some by name.
 */
@ExtendWith(QuietLogs.class)
class OldBugsTest {
  private static final int SEEDS = 200;
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @Test
  void allEditsFitTheSources() throws IOException {
    for (OldBug bug : OldBug.values()) {
      assertThat(editedSources(bug)).isNotEmpty();
    }
  }

  static List<OldBug> bugs() {
    String wanted = System.getProperty("ritsem.simulation.bugs", ".*");
    return Stream.of(OldBug.values()).filter(bug -> bug.name().matches(wanted)).toList();
  }

  @ParameterizedTest
  @MethodSource("bugs")
  @Tag("nightly")
  void theSimulationFinds(OldBug bug, @TempDir Path directory) throws Exception {
    compile(bug, directory);

    List<String> failures = search(bug, directory);

    System.out.println(bug + ": " + String.join("\n", failures));
    assertThat(failures)
        .as("the failures with %s in %d seeds", bug, SEEDS)
        .anyMatch(line -> line.startsWith(Search.FOUND));
    // The seed must pass without the bug.
    bug.run(Long.parseLong(failures.getLast().split(" ", -1)[3]));
  }

  private static Map<Path, String> editedSources(OldBug bug) throws IOException {
    Map<Path, String> sources = new HashMap<>();
    for (SourceEdit edit : bug.edits()) {
      String source = sources.getOrDefault(edit.file(), Files.readString(edit.file()));
      sources.put(edit.file(), edit.applyTo(source));
    }
    return sources;
  }

  private static void compile(OldBug bug, Path directory) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-parameters",
                "-encoding",
                "UTF-8",
                "-cp",
                CLASS_PATH,
                "-d",
                directory.toString()));
    for (Map.Entry<Path, String> source : editedSources(bug).entrySet()) {
      arguments.add(
          Files.writeString(directory.resolve(source.getKey().getFileName()), source.getValue())
              .toString());
    }
    ByteArrayOutputStream messages = new ByteArrayOutputStream();
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, messages, messages, arguments.toArray(String[]::new));
    assertThat(result).as("%s", messages.toString(StandardCharsets.UTF_8)).isZero();
  }

  private static List<String> search(OldBug bug, Path classes) throws Exception {
    Path failures = classes.resolve("failures");
    Path output = classes.resolve("output");
    Process search =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classes + File.pathSeparator + CLASS_PATH,
                Search.class.getName(),
                bug.name(),
                failures.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      int exitCode = search.waitFor();
      assertThat(exitCode).as("%s", Files.readString(output)).isZero();
      return Files.readAllLines(failures);
    } finally {
      search.destroyForcibly();
    }
  }

  /** The program of the JVM with the bug. It writes a line per failure, up to the expected one. */
  static final class Search {
    static final String FOUND = "found";

    private Search() {}

    public static void main(String[] arguments) throws IOException {
      OldBug bug = OldBug.valueOf(arguments[0]);
      List<String> failures = new ArrayList<>();
      boolean found = false;
      for (long seed = 1; seed <= SEEDS && !found; seed++) {
        if (bug.canAffect(seed)) {
          try {
            bug.run(seed);
          } catch (AssertionError | RuntimeException failure) {
            found = bug.isShownBy(failure);
            failures.add(
                "%s by seed %d (%s)"
                    .formatted(
                        found ? FOUND : "unrelated",
                        seed,
                        failure.toString().replaceAll("\\s+", " ")));
          }
        }
      }
      Files.write(Path.of(arguments[1]), failures);
    }
  }
}
