package upstream;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.slf4j.LoggerFactory;

/**
 * Runs the test classes in {@code DIRECTORY/queue} until none is left; several processes share it.
 * A file there has the name of a class, a space, and a regular expression for its methods. Each
 * test adds a line to {@code results.tsv}: class, method, outcome, milliseconds and message. Each
 * failure leaves its output in {@code failures}.
 *
 * <p>Usage: {@code Runner DIRECTORY NAME}. After a test that hangs, the process ends with exit code
 * 3; the next one with the same name continues.
 */
public final class Runner implements TestExecutionListener {
  private static final int HUNG = 3;
  private static final Duration INTERRUPT_AFTER =
      Duration.ofSeconds(Long.getLong("upstream.test.seconds", 150));
  private static final Duration HALT_AFTER = INTERRUPT_AFTER.plusSeconds(30);
  private static final int OUTPUT_BYTES_MAX = 2_000_000;
  private static final int MESSAGE_CHARACTERS_MAX = 400;

  private static volatile String currentClass = "";

  private final Path directory;
  private final MachineShare share;
  private final Thread tests = Thread.currentThread();
  private final ByteArrayOutputStream output =
      new ByteArrayOutputStream() {
        @Override
        public synchronized void write(byte[] bytes, int from, int length) {
          super.write(bytes, from, size() < OUTPUT_BYTES_MAX ? length : 0);
        }
      };

  private volatile TestIdentifier current;
  private volatile long begunNanos = System.nanoTime();
  private volatile boolean isInterrupted;
  private volatile boolean awaitsShare;

  private Runner(Path directory) {
    this.directory = directory;
    this.share = new MachineShare(directory.resolve("machine.lock"));
  }

  static String currentClass() {
    return currentClass;
  }

  public static void main(String[] args) throws IOException {
    Runner runner = new Runner(Path.of(args[0]));
    PrintStream captured = new PrintStream(runner.output, true);
    System.setOut(captured);
    System.setErr(captured);
    logTo(captured);
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(runner::watch, 1, 1, TimeUnit.SECONDS);
    int exitCode = 1;
    try {
      Files.createDirectories(runner.directory.resolve("failures"));
      Path taken = Files.createDirectories(runner.directory.resolve("taken-" + args[1]));
      for (Path job = runner.next(taken); job != null; job = runner.next(taken)) {
        String[] words = Files.readString(job).strip().split(" ");
        runner.run(words[0], Pattern.compile(words[1]));
        Files.delete(job);
      }
      exitCode = 0;
    } catch (Throwable failure) {
      runner.record(null, "FAIL", failure);
    } finally {
      // Tests leave threads behind.
      Runtime.getRuntime().halt(exitCode);
    }
  }

  /** Not to {@code System.out}, which the tests of command-line tools replace and check. */
  private static void logTo(PrintStream output) {
    LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(logging);
    encoder.setPattern("%d{mm:ss.SSS} %level %logger{0} %msg%n%ex{6}");
    encoder.start();
    OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
    appender.setContext(logging);
    appender.setEncoder(encoder);
    appender.setOutputStream(output);
    appender.start();
    logging.getLogger("ROOT").addAppender(appender);
  }

  /** The class that was begun before a halt, or else the next one of the queue; null for none. */
  private Path next(Path taken) throws IOException {
    for (Path from : List.of(taken, directory.resolve("queue"))) {
      try (Stream<Path> jobs = Files.list(from)) {
        for (Path job : jobs.sorted().toList()) {
          try {
            return Files.move(
                job, taken.resolve(job.getFileName()), StandardCopyOption.ATOMIC_MOVE);
          } catch (NoSuchFileException e) {
            // Another process has taken it.
          }
        }
      }
    }
    return null;
  }

  private void run(String className, Pattern methods) throws IOException {
    currentClass = className;
    Set<String> done;
    try (Stream<String> lines = Files.lines(directory.resolve("results.tsv"))) {
      done =
          lines
              .map(line -> line.split("\t"))
              .filter(line -> line[0].equals(className))
              .map(line -> line[1])
              .collect(Collectors.toSet());
    }
    if (done.contains("*")) {
      return;
    }
    PostDiscoveryFilter wanted =
        test ->
            FilterResult.includedIf(
                !(test.getSource().orElse(null) instanceof MethodSource source)
                    || (!done.contains(source.getMethodName())
                        && methods.matcher(source.getMethodName()).matches()));
    LauncherFactory.create(
            LauncherConfig.builder().enablePostDiscoveryFilterAutoRegistration(false).build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(className))
                .filters(wanted)
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter(
                    "junit.jupiter.extensions.autodetection.include",
                    "upstream.*,*ClusterTestExtensions")
                .build(),
            this);
    begin(null);
    StandIn.endAll();
  }

  /** Interrupts a test that takes too long, or that waits for an internal part of a broker. */
  private synchronized void watch() {
    if (awaitsShare) {
      return;
    }
    TestIdentifier test = current;
    Duration age = Duration.ofNanos(System.nanoTime() - begunNanos);
    if (age.compareTo(HALT_AFTER) > 0) {
      record(test, StandIn.internal() == null ? "FAIL" : "INTERNALS", whereTheTestIs());
      Runtime.getRuntime().halt(HUNG);
    }
    if (!isInterrupted
        && test != null
        && (age.compareTo(INTERRUPT_AFTER) > 0 || (test.isTest() && StandIn.internal() != null))) {
      isInterrupted = true;
      whereTheTestIs().printStackTrace();
      tests.interrupt();
    }
  }

  private Throwable whereTheTestIs() {
    Throwable where = new Throwable("the test was stopped here");
    where.setStackTrace(tests.getStackTrace());
    return where;
  }

  private synchronized void begin(TestIdentifier test) {
    current = test;
    begunNanos = System.nanoTime();
    isInterrupted = false;
    awaitsShare = false;
    Thread.interrupted();
    output.reset();
    StandIn.reset();
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.isTest()) {
      awaitsShare = true;
      Thread.interrupted();
      share.take(methodOf(test));
    }
    begin(test);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    Thread.interrupted();
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      record(
          test,
          StandIn.internal() == null ? "FAIL" : "INTERNALS",
          result.getThrowable().orElseThrow());
    } else if (test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) {
      record(test, "PASS", null);
    }
    if (test.isTest()) {
      share.release();
    }
    begin(null);
  }

  private static String methodOf(TestIdentifier test) {
    return test != null && test.getSource().orElse(null) instanceof MethodSource source
        ? source.getMethodName()
        : "*";
  }

  private synchronized void record(TestIdentifier test, String outcome, Throwable failure) {
    String method = methodOf(test);
    String message =
        outcome.equals("INTERNALS")
            ? StandIn.internal()
            : failure == null ? "" : failure.toString().replaceAll("\\s+", " ");
    long millis = Duration.ofNanos(System.nanoTime() - begunNanos).toMillis();
    try {
      Files.writeString(
          directory.resolve("results.tsv"),
          "%s\t%s\t%s\t%d\t%s\n"
              .formatted(
                  currentClass,
                  method,
                  outcome,
                  millis,
                  message.substring(0, Math.min(MESSAGE_CHARACTERS_MAX, message.length()))),
          StandardOpenOption.APPEND);
      if (failure != null) {
        try (PrintStream file =
            new PrintStream(
                directory
                    .resolve("failures")
                    .resolve(currentClass + "." + method + ".txt")
                    .toFile())) {
          failure.printStackTrace(file);
          output.writeTo(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
