package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A simple class name identifies one class, so a search for it finds one file. */
class SimpleNamesTest {
  private static final List<Path> SOURCES =
      List.of(Path.of("src/main/java"), Path.of("src/test/java"), Path.of("multi-jvm-tests/java"));

  private static final String PACKAGE_INFO = "package-info.java";

  @Test
  void twoClassesNeverShareASimpleName() throws IOException {
    Map<String, List<Path>> filesByName = new TreeMap<>();
    for (Path root : SOURCES) {
      Map<String, List<Path>> found = filesByName(root);
      assertThat(found).as("classes below %s", root).isNotEmpty();
      found.forEach((name, files) ->
          filesByName.merge(name, files, (a, b) -> Stream.concat(a.stream(), b.stream()).toList()));
    }

    filesByName.values().removeIf(files -> files.size() == 1);
    assertThat(filesByName).as("simple names that several classes have").isEmpty();
  }

  private static Map<String, List<Path>> filesByName(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .filter(file -> !file.endsWith(PACKAGE_INFO))
          .collect(Collectors.groupingBy(file -> file.getFileName().toString()));
    }
  }
}
