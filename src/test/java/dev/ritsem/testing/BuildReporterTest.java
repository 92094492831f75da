package dev.ritsem.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class BuildReporterTest {
  private static final String SAMPLE_RUNS = "dev.ritsem.testing.BuildReporterTest#sampleRuns";

  /** Stands in for the standard output of a sample, while one runs. */
  private static final ThreadLocal<PrintStream> OUTPUT = new ThreadLocal<>();

  @TempDir Path logs;

  @Test
  void aGreenClassPrintsOneLineAndItsOutputGoesToAFile() {
    assertThat(report(Green.class).lines())
        .singleElement()
        .asString()
        .matches("ok +[0-9.]+ s .*\\$Green: 2 passed, 1 skipped \\(not installed\\)");
    assertThat(logs.resolve(Green.class.getName() + ".log"))
        .content()
        .contains("node started", "node stopped");
  }

  @Test
  void aFailureShowsTheExceptionAndTheEndOfThatTestsOutputOnly() {
    assertThat(report(Red.class))
        .contains("$Red: fails()", "on purpose", "| line 999", "1 passed, 1 failed")
        .contains(logs.resolve(Red.class.getName() + ".log").toString())
        .doesNotContain("| line 400", "all is well");
  }

  @Test
  void aFailedSetUpFailsItsClass() {
    assertThat(report(BrokenSetUp.class)).contains("no node", "| starting", "0 passed, 1 failed");
  }

  private String report(Class<?> sample) {
    ByteArrayOutputStream console = new ByteArrayOutputStream();
    LauncherConfig onlyThisListener =
        LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build();
    OUTPUT.set(System.out);
    try {
      LauncherFactory.create(onlyThisListener)
          .execute(
              LauncherDiscoveryRequestBuilder.request().selectors(selectClass(sample)).build(),
              new BuildReporter(logs, new PrintStream(console, true, UTF_8), OUTPUT::set));
    } finally {
      OUTPUT.remove();
    }
    return console.toString(UTF_8);
  }

  /** Keeps an IDE or a wide pattern of test names from running the samples on their own. */
  static boolean sampleRuns() {
    return OUTPUT.get() != null;
  }

  @EnabledIf(SAMPLE_RUNS)
  static class Green {
    @Test
    void passes() {
      OUTPUT.get().println("node started");
    }

    @Test
    void lacksATool() {
      abort("not installed");
    }

    @Nested
    class Inner {
      @Test
      void passes() {
        OUTPUT.get().println("node stopped");
      }
    }
  }

  @EnabledIf(SAMPLE_RUNS)
  static class Red {
    @Test
    void passes() {
      OUTPUT.get().println("all is well");
    }

    @Test
    void fails() {
      for (int i = 0; i < 1_000; i++) {
        OUTPUT.get().println("line " + i);
      }
      throw new AssertionError("on purpose");
    }
  }

  @EnabledIf(SAMPLE_RUNS)
  static class BrokenSetUp {
    @BeforeAll
    static void start() {
      OUTPUT.get().println("starting");
      throw new IllegalStateException("no node");
    }

    @Test
    void isNeverReached() {}
  }
}
