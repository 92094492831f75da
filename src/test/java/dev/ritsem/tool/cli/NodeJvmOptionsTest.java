package dev.ritsem.tool.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher fits a node's options to its heap, here with a script in place of the JVM. */
class NodeJvmOptionsTest {
  private static final String LIMIT = "-XX:MaxDirectMemorySize=";
  private static final int UNAVAILABLE = 69;

  /** Prints its options, or a heap of 512 MB as the one that it would choose. */
  private static final String JVM =
      """
      #!/usr/bin/env bash
      case "$*" in
      *-XX:+Unknown*-version) exit 1 ;;
      *MaxRAMPercentage=75*-version) echo ' size_t MaxHeapSize = 1610612736 {product}' ;;
      *-version) echo '   size_t MaxHeapSize      = 536870912      {product} {ergonomic}'
                 echo '   size_t SoftMaxHeapSize  = 1              {manageable} {ergonomic}' ;;
      *) printf '%s\\n' "$@" ;;
      esac
      """;

  @TempDir Path installed;

  @BeforeEach
  void install() throws IOException {
    Files.createDirectories(installed.resolve("lib"));
    Files.createDirectories(installed.resolve("bin"));
    Files.writeString(installed.resolve("ritsem.jar"), "");
    Files.copy(
        Path.of(System.getProperty("ritsem.home", "."), "scripts/ritsem"),
        installed.resolve("bin/ritsem"));
    Path java = Files.writeString(installed.resolve("bin/java"), JVM);
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  @ParameterizedTest
  @CsvSource({
    "RITSEM_HEAP_OPTS, '', 2304m",
    "RITSEM_HEAP_OPTS, -Xms256m -Xmx256m, 768m",
    "RITSEM_HEAP_OPTS, -Xmx1g -Xmx08G, 16640m",
    "RITSEM_HEAP_OPTS, -Xmx262144k, 768m",
    "RITSEM_HEAP_OPTS, -XX:MaxHeapSize=268435456, 768m",
    "RITSEM_HEAP_OPTS, -XX:MaxRAMPercentage=25, 1280m",
    "RITSEM_NODE_OPTS, -Xmx2g, 4352m",
    "RITSEM_OPTS, -Xmx2g, 4352m"
  })
  void theLimitIsTwiceTheHeapAnd256Megabytes(String variable, String options, String limit)
      throws Exception {
    assertThat(start(variable, options).lines()).containsOnlyOnce(LIMIT + limit);
  }

  @ParameterizedTest
  @CsvSource({"RITSEM_HEAP_OPTS", "RITSEM_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
  void theLimitOfAnOperatorIsKept(String variable) throws Exception {
    assertThat(start(variable, LIMIT + "5g").replace(LIMIT + "5g", "")).doesNotContain(LIMIT);
  }

  @ParameterizedTest
  @CsvSource({
    "'', -XX:+UseSerialGC",
    "-Xmx1024m, -XX:+UseSerialGC",
    "-Xmx1025m, -XX:+UseG1GC",
    "-Xmx8g -XX:MaxDirectMemorySize=1g, -XX:+UseG1GC",
    "-XX:MaxRAMPercentage=25, -XX:+UseSerialGC",
    "-XX:MaxRAMPercentage=75, -XX:+UseG1GC"
  })
  void theCollectorDependsOnTheHeap(String heap, String collector) throws Exception {
    String options = start("RITSEM_HEAP_OPTS", heap);

    assertThat(options.lines().filter(option -> option.endsWith("GC"))).containsExactly(collector);
  }

  @ParameterizedTest
  @CsvSource({"1g, 16, 32m", "8g, 2, 64m", "8g, 16, 512m", "2g, 64, 512m"})
  void theYoungGenerationOfALargeHeapGrowsWithTheCores(String heap, int cores, String young)
      throws Exception {
    Path nproc = Files.writeString(installed.resolve("bin/nproc"), "#!/bin/sh\necho " + cores);
    Files.setPosixFilePermissions(nproc, PosixFilePermissions.fromString("rwxr-xr-x"));
    String path = installed.resolve("bin") + ":" + System.getenv("PATH");

    assertThat(start(Map.of("RITSEM_HEAP_OPTS", "-Xmx" + heap, "PATH", path)).lines())
        .containsOnlyOnce("-XX:MaxNewSize=" + young);
  }

  @Test
  void aLargeHeapHasItsFullSizeFromTheStartUnlessTheOperatorNamesAnother() throws Exception {
    assertThat(start("RITSEM_HEAP_OPTS", "-Xmx8g").lines()).contains("-Xms8192m");
    assertThat(start("RITSEM_HEAP_OPTS", "-Xms1g -Xmx8g")).containsOnlyOnce("-Xms");
    assertThat(start("RITSEM_HEAP_OPTS", "-Xmx1g")).doesNotContain("-Xms");
  }

  @Test
  void aRequestedCollectionDoesNotStopANodeWithALargeHeap() throws Exception {
    assertThat(start("RITSEM_HEAP_OPTS", "-Xmx8g")).contains("-XX:+ExplicitGCInvokesConcurrent");
  }

  /** The JVM would only complain about an option that it does not know. */
  @ParameterizedTest
  @CsvSource({"1.8.0_452", "17.0.15", "24"})
  void anOlderJavaIsRefusedByName(String version) throws Exception {
    Files.writeString(installed.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    Path links = Files.createDirectory(installed.resolve("links"));
    Files.createSymbolicLink(links.resolve("java"), installed.resolve("bin/java"));
    Map<String, String> onPath =
        Map.of("JAVA_HOME", "", "PATH", links + ":" + System.getenv("PATH"));

    assertThat(start(Map.of(), UNAVAILABLE)).contains(version, "install JDK 25 or newer");
    assertThat(start(onPath, UNAVAILABLE)).contains(version, "install JDK 25 or newer");
  }

  @ParameterizedTest
  @CsvSource({"25", "25.0.3", "26-ea"})
  void java25AndLaterAreAccepted(String version) throws Exception {
    Files.writeString(installed.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");

    assertThat(start(Map.of()).lines()).contains("-XX:+UseCompactObjectHeaders");
  }

  /** A JVM refuses to start with two. */
  @ParameterizedTest
  @CsvSource({"RITSEM_HEAP_OPTS", "RITSEM_NODE_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
  void theCollectorOfAnOperatorIsTheOnlyOne(String variable) throws Exception {
    assertThat(start(variable, "-Xmx1g -XX:+UseZGC"))
        .doesNotContain("-XX:+UseSerialGC", "-XX:+UseG1GC", "-XX:MaxNewSize=");
  }

  @Test
  void aShareOfTheRamCountsInAnyVariable() throws Exception {
    assertThat(
            start(
                    Map.of(
                        "RITSEM_HEAP_OPTS",
                        "-Xms256m",
                        "RITSEM_NODE_OPTS",
                        "-XX:MaxRAMPercentage=75"))
                .lines())
        .containsOnlyOnce(LIMIT + "3328m");
  }

  @Test
  void invalidOptionsAreLeftForTheJvmToReport() throws Exception {
    assertThat(start("RITSEM_HEAP_OPTS", "-XX:+Unknown"))
        .contains("-XX:+Unknown")
        .doesNotContain(LIMIT);
  }

  /** The options of the node's JVM, one on each line. */
  private String start(String variable, String options) throws Exception {
    return start(Map.of(variable, options));
  }

  private String start(Map<String, String> variables) throws Exception {
    return start(variables, 0);
  }

  private String start(Map<String, String> variables, int exitCode) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("bash", installed + "/bin/ritsem", "start").redirectErrorStream(true);
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().putAll(Map.of("JAVA_HOME", installed.toString(), "RITSEM_CDS", "off"));
    builder.environment().putAll(variables);
    Process launcher = builder.start();
    String output = new String(launcher.getInputStream().readAllBytes(), UTF_8);
    assertThat(launcher.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }
}
