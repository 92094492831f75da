package dev.ritsem.testing;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * The build's report of its tests: one line per test class, and for each failed test the exception
 * and the end of its output. All that tests and their nodes print goes to one file per class, in
 * the directory {@code -Dritsem.test.logs}. Without that property, as in an IDE, it stays on the
 * console.
 *
 * <p>JUnit finds this listener through {@code META-INF/services}. It relies on a JVM running one
 * test at a time.
 */
public final class BuildReporter implements TestExecutionListener {
  private static final int OUTPUT_LINES_SHOWN = 500;

  /** The console, as it was before the first test class redirected it. */
  private static final PrintStream CONSOLE = System.out;

  private final @Nullable Path logDirectory;
  private final Consumer<PrintStream> redirect;
  private final PrintStream console;

  /** Where in the class's log the output of each running test or container begins. */
  private final Map<TestIdentifier, Long> outputStarts = new HashMap<>();

  private @Nullable TestPlan plan;
  private @Nullable ClassRun running;

  /** The constructor that JUnit calls. */
  public BuildReporter() {
    this(configuredDirectory(), CONSOLE, BuildReporter::redirectStandardStreams);
  }

  /**
   * @param logDirectory null to leave the output of tests where it is
   * @param redirect sends the output of tests to the given stream
   */
  BuildReporter(@Nullable Path logDirectory, PrintStream console, Consumer<PrintStream> redirect) {
    this.logDirectory = logDirectory;
    this.console = console;
    this.redirect = redirect;
  }

  private static @Nullable Path configuredDirectory() {
    String directory = System.getProperty("ritsem.test.logs", "");
    return directory.isBlank() ? null : Path.of(directory);
  }

  private static void redirectStandardStreams(PrintStream log) {
    System.setOut(log);
    System.setErr(log);
  }

  @Override
  public void testPlanExecutionStarted(TestPlan started) {
    plan = started;
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (running == null) {
      running = classNameOf(test).map(name -> startClass(test, name)).orElse(null);
    }
    if (running != null && running.log != null) {
      outputStarts.put(test, running.log.size());
      running.log.stream().println("=== " + test.getLegacyReportingName());
    }
  }

  private ClassRun startClass(TestIdentifier container, String name) {
    TestLog log = logDirectory == null ? null : new TestLog(logDirectory.resolve(name + ".log"));
    if (log != null) {
      redirect.accept(log.stream());
    }
    return new ClassRun(container, name, log);
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    if (running != null) {
      running.skip(testsIn(test), reason);
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    ClassRun run = running;
    if (run == null) {
      return;
    }
    Long outputStart = outputStarts.remove(test);
    if (result.getStatus() == Status.FAILED) {
      run.failed++;
      console.println(describeFailure(run, test, result, outputStart == null ? 0 : outputStart));
    } else if (result.getStatus() == Status.ABORTED) {
      run.skip(testsIn(test), result.getThrowable().map(Throwable::getMessage).orElse("aborted"));
    } else if (test.isTest()) {
      run.passed++;
    }
    if (test.equals(run.container)) {
      console.println(run.summary());
      running = null;
      if (run.log != null) {
        run.log.close();
      }
    }
  }

  private static String describeFailure(
      ClassRun run, TestIdentifier test, TestExecutionResult result, long outputStart) {
    StringWriter text = new StringWriter();
    PrintWriter lines = new PrintWriter(text);
    lines.printf("%nFAILED %s: %s%n", run.name, test.getLegacyReportingName());
    result.getThrowable().ifPresent(failure -> failure.printStackTrace(lines));
    if (run.log != null) {
      lines.printf("Last lines of the test's output (full log: %s):%n", run.log.file());
      run.log.tail(outputStart, OUTPUT_LINES_SHOWN).forEach(line -> lines.println("  | " + line));
    }
    String firstSeed = System.getProperty("ritsem.test.first.seed", "");
    if (!firstSeed.isBlank()) {
      lines.println("To use this build's seeds again, add -Dritsem.test.first.seed=" + firstSeed);
    }
    return text.toString();
  }

  private long testsIn(TestIdentifier node) {
    return plan == null || node.isTest()
        ? 1
        : Math.max(1, plan.getDescendants(node).stream().filter(TestIdentifier::isTest).count());
  }

  private static Optional<String> classNameOf(TestIdentifier test) {
    return test.getSource()
        .filter(ClassSource.class::isInstance)
        .map(source -> ((ClassSource) source).getClassName());
  }

  /** The results so far of a top-level test class, including its nested classes. */
  private static final class ClassRun {
    final TestIdentifier container;
    final String name;
    final @Nullable TestLog log;
    final long startNanos = System.nanoTime();
    final Set<String> skipReasons = new LinkedHashSet<>();
    long passed;
    long failed;
    long skipped;

    ClassRun(TestIdentifier container, String name, @Nullable TestLog log) {
      this.container = container;
      this.name = name;
      this.log = log;
    }

    void skip(long tests, String reason) {
      skipped += tests;
      skipReasons.add(reason.strip().lines().findFirst().orElse(""));
    }

    String summary() {
      return String.format(
          Locale.ROOT,
          "%-6s %6.1f s  %s: %d passed%s%s",
          failed > 0 ? "FAILED" : passed > 0 ? "ok" : "skip",
          (System.nanoTime() - startNanos) / 1e9,
          name,
          passed,
          failed > 0 ? ", " + failed + " failed" : "",
          skipped > 0 ? ", " + skipped + " skipped (" + String.join("; ", skipReasons) + ")" : "");
    }
  }
}
