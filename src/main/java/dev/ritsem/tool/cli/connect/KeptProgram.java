package dev.ritsem.tool.cli.connect;

import dev.ritsem.base.time.Backoff;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a program of Apache Kafka running until this process ends, which ends the program too.
 * After a crash the program starts again, with growing pauses.
 */
final class KeptProgram {
  private static final Backoff BACKOFF = Backoff.of(Duration.ofSeconds(1), Duration.ofMinutes(1));

  /** What has run for so long does not crash at each start. */
  private static final Duration SETTLED = Duration.ofMinutes(5);

  /** It hands over its work before it ends. */
  private static final long STOP_S = 30;

  private final KafkaProgram program;
  private final Map<String, String> settings;
  private final PrintWriter out;

  /** Is open until this process ends. */
  private final CountDownLatch end = new CountDownLatch(1);

  /** Guarded by this. */
  private Process process;

  private Instant startedAt = Instant.EPOCH;
  private int failures;

  /**
   * Starts the program.
   *
   * @param out for the user
   */
  KeptProgram(KafkaProgram program, Map<String, String> settings, PrintWriter out)
      throws IOException {
    this.program = program;
    this.settings = settings;
    this.out = out;
    this.process = start();
    Runtime.getRuntime().addShutdownHook(new Thread(this::end, "stop"));
  }

  private Process start() throws IOException {
    startedAt = Instant.now();
    return program.start(settings);
  }

  /**
   * Waits for the end of the program, which is not started again then.
   *
   * @return whether it has ended within this time
   */
  boolean ends(Duration time) throws InterruptedException {
    return current().waitFor(time.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Lets some time pass, and starts the program again if it has ended.
   *
   * @return false if this process ends
   */
  boolean watch(Duration time) throws IOException, InterruptedException {
    if (ends(time) && end.getCount() > 0) {
      if (startedAt.plus(SETTLED).isBefore(Instant.now())) {
        failures = 0;
      }
      Duration pause = BACKOFF.pause(++failures);
      out.printf(
          "The process exited with code %s; restarting in %s s. Log: %s%n",
          current().exitValue(), pause.toSeconds(), program.log());
      out.flush();
      if (!end.await(pause.toSeconds(), TimeUnit.SECONDS)) {

        restart();
      }
    }
    return end.getCount() > 0;
  }

  /** Ends the program if it runs, and starts it. */
  void restart() throws IOException, InterruptedException {
    stop(current());
    synchronized (this) {
      if (end.getCount() > 0) {
        process = start();
      }
    }
  }

  private synchronized Process current() {
    return process;
  }

  private void end() {
    end.countDown();
    try {
      stop(current());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void stop(Process running) throws InterruptedException {
    running.destroy();
    if (!running.waitFor(STOP_S, TimeUnit.SECONDS)) {
      running.destroyForcibly().waitFor();
    }
  }
}
