package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs Apache Kafka's own integration tests with Ritsem nodes in place of its brokers; {@code
 * multi-jvm-tests/external/upstream} has the harness. Exactly the tests in {@link ExpectedFailures}
 * must fail. {@code -Dritsem.upstream.classes=REGEX} chooses classes by their simple names.
 */
@Tag("nightly")
@Tag("alone")
class UpstreamTestsIT {
  private static final Path HARNESS = Checkout.root().resolve("multi-jvm-tests/external/upstream");
  private static final String CLASSES = System.getProperty("ritsem.upstream.classes", ".*");
  private static final Duration LIMIT = Duration.ofHours(2);

  /** The tests spend about half of their time waiting. */
  private static final int PROCESSES = Math.min(8, 2 * Runtime.getRuntime().availableProcessors());

  /** The exit code of a process that was ended because of a test that hangs. */
  private static final int HUNG = 3;

  private Path directory = Path.of("");

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void exactlyTheExpectedTestsFail() throws Exception {
    directory = Files.createTempDirectory(Checkout.root().resolve("target"), "upstream-tests-");
    String classPath = buildHarness();
    List<String> classes = queueClasses();

    runAll(classPath);

    Map<String, String> outcomes = outcomes();
    assertThat(classes)
        .as("the classes have tests")
        .allMatch(name -> outcomes.keySet().stream().anyMatch(test -> test.startsWith(name + "#")));
    assertThat(ExpectedFailures.read().of(classes).surprises(outcomes))
        .as("of %d tests; their output is in %s", outcomes.size(), directory.resolve("failures"))
        .isEmpty();
  }

  /** Ritsem's libraries go before Kafka's, and the changed classes of Kafka before both. */
  private String buildHarness() throws IOException {
    Path target = Checkout.root().resolve("target");
    String classPath =
        String.join(
            File.pathSeparator,
            directory.resolve("classes").toString(),
            HARNESS.resolve("resources").toString(),
            target.resolve("ritsem.jar").toString(),
            target.resolve("lib") + File.separator + "*",
            ExternalProgram.of("upstream-tests-4.4.0").classPath());
    List<String> compile =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                "-nowarn",
                "-proc:none",
                "-d",
                directory.resolve("classes").toString(),
                "-cp",
                classPath));
    try (Stream<Path> files = Files.list(HARNESS)) {
      files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(compile::add);
    }
    ExternalProgram.execute(compile, "", LIMIT).mustSucceed();
    Path patched = directory.resolve("patched");
    ExternalProgram.command(
            "", ChildGuard.javaCommand(), "-cp", classPath, "upstream.Patch", patched.toString())
        .mustSucceed();
    return patched + File.pathSeparator + classPath;
  }

  /** Returns the simple names of the classes. */
  private List<String> queueClasses() throws IOException {
    Path queue = Files.createDirectory(directory.resolve("queue"));
    Files.createFile(directory.resolve("results.tsv"));
    List<String> names = new ArrayList<>();
    for (String line : Files.readAllLines(HARNESS.resolve("classes.txt"))) {
      String[] words = line.split(" ", -1);
      if (!line.isBlank() && !line.startsWith("#") && simpleName(words[0]).matches(CLASSES)) {
        Files.writeString(
            queue.resolve("%03d".formatted(names.size())), words.length > 1 ? line : line + " .*");
        names.add(words[0]);
      }
    }
    assertThat(names).isNotEmpty().doesNotHaveDuplicates();
    // Two pairs of classes share a simple name; their results are listed together.
    return names.stream().map(UpstreamTestsIT::simpleName).distinct().toList();
  }

  private void runAll(String classPath) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(PROCESSES);
    try {
      for (Future<Verdict> process :
          threads.invokeAll(
              IntStream.range(0, PROCESSES)
                  .<Callable<Verdict>>mapToObj(number -> () -> run(classPath, number))
                  .toList())) {
        process.get().mustSucceed();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  /** Each process that hangs has recorded that test, so the next one gets further. */
  private Verdict run(String classPath, int number) throws IOException {
    List<String> command =
        List.of(
            ChildGuard.javaCommand(),
            "-Xmx900m",
            "-Xss512k",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=256m",
            "-XX:-MethodFlushing",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/java.util=ALL-UNNAMED",
            "--add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED",
            "-Dio.netty.jfr.enabled=false",
            "-Djava.io.tmpdir=" + Files.createDirectory(directory.resolve("tmp-" + number)),
            "-cp",
            classPath,
            "upstream.Runner",
            directory.toString(),
            Integer.toString(number));
    Verdict verdict;
    do {
      verdict = ExternalProgram.execute(command, "", LIMIT);
    } while (verdict.exitCode() == HUNG);
    return verdict;
  }

  /** By {@code Class#method}. A method with several invocations passes if all do. */
  private Map<String, String> outcomes() throws IOException {
    Map<String, String> outcomes = new TreeMap<>();
    for (String line : Files.readAllLines(directory.resolve("results.tsv"))) {
      String[] fields = line.split("\t", -1);
      outcomes.merge(
          simpleName(fields[0]) + "#" + fields[1],
          fields[2],
          (first, next) -> first.equals(ExpectedFailures.PASS) ? next : first);
    }
    return outcomes;
  }

  private static String simpleName(String className) {
    return className.substring(className.lastIndexOf('.') + 1);
  }
}
