package dev.ritsem.multijvm.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** A running {@code ritsem produce} that gets consecutive numbers, each with one of a few keys. */
final class ProduceCommandLoad implements AutoCloseable {
  private static final int KEYS = 24;
  private static final int TICK_MS = 100;

  private final Path log;
  private final Process producer;
  private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger written = new AtomicInteger();

  ProduceCommandLoad(List<String> produce, Path log) throws IOException {
    this.log = log;
    this.producer =
        new ProcessBuilder(produce).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    var _ = ticks.scheduleWithFixedDelay(this::write, 0, TICK_MS, TimeUnit.MILLISECONDS);
  }

  private void write() {
    try {
      for (int key = 0; key < KEYS; key++) {
        producer.outputWriter().write(key + "\t" + written.getAndIncrement() + "\n");
      }
      producer.outputWriter().flush();
    } catch (IOException e) {
      // This ends the ticks. The producer's exit code tells why it has stopped reading.
      throw new UncheckedIOException(e);
    }
  }

  void assertRunning() throws IOException {
    assertThat(producer.isAlive()).as("the producer runs: %s", Files.readString(log)).isTrue();
  }

  /** Returns when all numbers are acknowledged. */
  void finish() throws IOException, InterruptedException {
    ticks.close();
    assertRunning();
    producer.outputWriter().close();
    assertThat(producer.waitFor()).as("%s", Files.readString(log)).isZero();
  }

  /** Checks that a topic has each number once, and those of a key in their order. */
  void assertComplete(String values) {
    int[] next = IntStream.range(0, KEYS).toArray();
    values
        .lines()
        .mapToInt(Integer::parseInt)
        .forEach(number -> {
          assertThat(number).isEqualTo(next[number % KEYS]);
          next[number % KEYS] += KEYS;
        });
    assertThat(values.lines().count()).isPositive().isEqualTo(written.get());
  }

  @Override
  public void close() {
    producer.destroyForcibly();
    ticks.close();
  }
}
