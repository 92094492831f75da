package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The launcher writes class archives beside the work, here with a script in place of the JVM. */
@Timeout(120)
class ClassArchivesTest {
  /** Writes an archive only after the file "release" exists. */
  private static final String JVM =
      """
      #!/usr/bin/env bash
      test=${0%/java/bin/java}
      case "$*" in
      *-Xshare:dump* | *-XX:AOTMode=create*)
        echo begin >> "$test/dumps"
        until [ -e "$test/release" ]; do sleep 0.05; done
        for option in "$@"; do
          case $option in -XX:SharedArchiveFile=* | -XX:AOTCache=*) echo classes > "${option#*=}" ;; esac
        done
        echo end >> "$test/dumps" ;;
      *-XX:DumpLoadedClassList=* | *-XX:AOTMode=record*)
        for option in "$@"; do
          case $option in -XX:DumpLoadedClassList=*) echo java/lang/Object > "${option#*=}" ;; esac
        done ;;
      *) echo "$*" >> "$test/commands" ;;
      esac
      """;

  @TempDir Path test;

  private Path installed;
  private Path archive;

  @BeforeEach
  void install() throws IOException {
    installed = test.resolve("ritsem");
    archive = installed.resolve("cache/ritsem-tools.jsa");
    Files.createDirectories(installed.resolve("lib"));
    Files.createDirectories(installed.resolve("bin"));
    Files.createDirectories(installed.resolve("cache"));
    Files.createDirectories(test.resolve("tmp"));
    Files.writeString(installed.resolve("ritsem.jar"), "");
    Files.copy(
        Path.of(System.getProperty("ritsem.home", "."), "scripts/ritsem"),
        installed.resolve("bin/ritsem"));
    Path java = test.resolve("java/bin/java");
    Files.createDirectories(java.getParent());
    Files.writeString(java, JVM);
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @AfterEach
  void letBackgroundWorkEnd() throws IOException {
    Files.writeString(test.resolve("release"), "");
    Patience.await("no temporary files are left", () -> list(test.resolve("tmp")).isEmpty());
  }

  @Test
  void aCommandDoesNotWaitForItsArchiveAndLaterOnesUseIt() throws Exception {
    run("topics", "--list");
    awaitBeginOfDump();
    run("topics", "--list");
    assertThat(list(installed.resolve("cache"))).doesNotContain("ritsem-tools.jsa");
    Files.writeString(test.resolve("release"), "");
    Patience.await("the archive is there", () -> Files.exists(archive));
    run("topics", "--list");

    assertThat(lines("commands"))
        .satisfiesExactly(
            first -> assertThat(first).doesNotContain("SharedArchiveFile"),
            second -> assertThat(second).doesNotContain("SharedArchiveFile"),
            third -> assertThat(third).contains("SharedArchiveFile=" + archive));
    assertThat(lines("dumps")).as("one at a time").containsExactly("begin", "end");
  }

  @Test
  void onlyNodesHaveAnAotCache() throws Exception {
    Files.writeString(test.resolve("release"), "");
    run("warm-up");
    run("start");
    run("topics", "--list");

    assertThat(lines("commands"))
        .satisfiesExactly(
            node -> assertThat(node).contains("AOTCache=" + archive.resolveSibling("ritsem.aot")),
            tool -> assertThat(tool).contains("SharedArchiveFile=" + archive));
  }

  @Test
  void aRemovedInstallationDoesNotComeBack() throws Exception {
    run("topics", "--list");
    awaitBeginOfDump();
    delete(installed);
    Files.writeString(test.resolve("release"), "");
    Patience.await("the work has ended", () -> list(test.resolve("tmp")).isEmpty());
    assertThat(installed).doesNotExist();
  }

  @Test
  void anArchiveOfAReplacedBuildIsDropped() throws Exception {
    run("topics", "--list");
    awaitBeginOfDump();
    Files.writeString(installed.resolve("ritsem.jar"), "another build");
    Files.writeString(test.resolve("release"), "");
    Patience.await("the work has ended", () -> list(test.resolve("tmp")).isEmpty());
    assertThat(archive).doesNotExist();
  }

  private void awaitBeginOfDump() {
    Patience.await("an archive is being written", () -> lines("dumps").contains("begin"));
  }

  private void run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("bash", installed + "/bin/ritsem"));
    command.addAll(List.of(arguments));
    Path output = Files.createTempFile(test, "launcher", ".out");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(test.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("JAVA_HOME", test.resolve("java").toString());
    builder.environment().put("TMPDIR", test.resolve("tmp").toString());
    builder.environment().remove("RITSEM_CDS");
    assertThat(builder.start().waitFor()).as(Files.readString(output)).isZero();
  }

  private List<String> lines(String file) throws IOException {
    Path written = test.resolve(file);
    return Files.exists(written) ? Files.readAllLines(written) : List.of();
  }

  private static List<String> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
