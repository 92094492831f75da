package dev.ritsem.multijvm.release;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.LastRelease;
import dev.ritsem.multijvm.Verdict;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The promise of docs/reference/versioning.md for the public Java API, checked by japicmp. */
@Tag("nightly")
class ApiCompatibilityIT {
  private static final Path TARGET = Checkout.root().resolve("target");

  @TempDir Path directory;

  @Test
  void thePublicApiIsCompatibleWithTheLastRelease() throws IOException {
    Path released = LastRelease.build().resolve("target");
    compare(released.resolve("ritsem.jar"), released, TARGET.resolve("ritsem.jar")).mustSucceed();
  }

  @ParameterizedTest
  @CsvSource({
    "dev.ritsem.client, '', METHOD_REMOVED",
    "dev.ritsem.node, int send();, METHOD_RETURN_TYPE_CHANGED",
    "dev.ritsem.testkit, void send(); void flush();, METHOD_ADDED_TO_INTERFACE"
  })
  void aBreakingChangeFailsTheCheck(String packageName, String members, String reason)
      throws IOException {
    Verdict verdict = compare(jar(packageName, "void send();"), TARGET, jar(packageName, members));

    assertThat(verdict.exitCode()).as("%s", verdict).isNotZero();
    assertThat(verdict.err()).contains(reason);
  }

  @ParameterizedTest
  @CsvSource({"dev.ritsem.client.internal, ''", "dev.ritsem.client, void send(); int LIMIT = 1;"})
  void internalChangesAndAdditionsPassTheCheck(String packageName, String members)
      throws IOException {
    compare(jar(packageName, "void send();"), TARGET, jar(packageName, members)).mustSucceed();
  }

  private static Verdict compare(Path oldJar, Path oldTarget, Path newJar) throws IOException {
    return ExternalProgram.of("japicmp")
        .runAlone(
            "japicmp.JApiCmp",
            "--old",
            oldJar.toString(),
            "--new",
            newJar.toString(),
            "--old-classpath",
            classPath(oldJar, oldTarget),
            "--new-classpath",
            classPath(newJar, TARGET),
            "--include",
            publicPackages(),
            "--include-exclusively",
            "--only-modified",
            "--error-on-binary-incompatibility",
            "--error-on-source-incompatibility");
  }

  /** The packages in the table of the promise itself. */
  private static String publicPackages() throws IOException {
    return Pattern.compile("(?m)^\\| `(dev\\.ritsem\\.[a-z.]+)`")
        .matcher(Files.readString(Checkout.root().resolve("docs/reference/versioning.md")))
        .results()
        .map(row -> row.group(1))
        .collect(joining(";"));
  }

  /** A build's jar and libraries, and this JVM's jars for those that are only provided (JUnit). */
  private static String classPath(Path jar, Path target) throws IOException {
    Stream<Path> provided =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .filter(entry -> entry.endsWith(".jar") && !entry.endsWith("ritsem.jar"))
            .map(Path::of);
    try (Stream<Path> libraries = Files.list(target.resolve("lib"))) {
      return Stream.concat(Stream.of(jar), Stream.concat(libraries, provided))
          .map(Path::toString)
          .collect(joining(File.pathSeparator));
    }
  }

  /** A jar with one public interface. */
  private Path jar(String packageName, String members) throws IOException {
    Path work = Files.createTempDirectory(directory, "api");
    Path source =
        Files.writeString(
            work.resolve("Sample.java"),
            "package %s; public interface Sample { %s }".formatted(packageName, members));
    Path jar = work.resolve("sample.jar");
    runTool("javac", "-proc:none", "--release", "17", "-d", work.toString(), source.toString());
    runTool("jar", "cf", jar.toString(), "-C", work.toString(), "dev");
    return jar;
  }

  private static void runTool(String name, String... arguments) {
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }
}
