package dev.ritsem.multijvm.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.ExternalProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** Something that a process uses, sampled at equal intervals. */
final class Gauge {
  private static final double TOLERANCE = 1.1;

  private final String name;
  private final long noise;
  private final Callable<Long> reading;
  private final List<Long> samples = new ArrayList<>();

  /**
   * @param noise by how much it may differ between two moments, however small it is
   */
  Gauge(String name, long noise, Callable<Long> reading) {
    this.name = name;
    this.noise = noise;
    this.reading = reading;
  }

  /** The heap, threads and file descriptors of a JVM. */
  static List<Gauge> ofProcess(String name, long pid) {
    return List.of(
        new Gauge(name + ", KB of heap", 2_000, () -> retainedBytes(pid) / 1_000),
        new Gauge(name + ", threads", 8, () -> entries(Path.of("/proc/" + pid + "/task"))),
        new Gauge(name + ", file descriptors", 20, () -> entries(Path.of("/proc/" + pid + "/fd"))));
  }

  /**
   * @param swingKb what is deleted from it at once
   */
  static Gauge ofDirectory(String name, Path directory, long swingKb) {
    // Files vanish while they are counted, which du reports with its exit code.
    return new Gauge(
        name + ", KB on disk",
        swingKb,
        () ->
            Long.valueOf(
                ExternalProgram.command("", "du", "-sk", directory.toString())
                    .out()
                    .split("\t", -1)[0]));
  }

  /** After a full collection. */
  private static long retainedBytes(long pid) {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    String total =
        ExternalProgram.command("", jcmd, Long.toString(pid), "GC.class_histogram")
            .mustSucceed()
            .out()
            .strip();
    return Long.parseLong(total.substring(total.lastIndexOf(' ') + 1));
  }

  private static long entries(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.count();
    }
  }

  void sample() throws Exception {
    samples.add(reading.call());
  }

  /** The first third of the samples is the warm-up. The last must be like the second. */
  void assertLevel() {
    int third = samples.size() / 3;
    assertThat(mean(samples.subList(2 * third, samples.size())))
        .as("%s", this)
        .isLessThanOrEqualTo(TOLERANCE * mean(samples.subList(third, 2 * third)) + noise);
  }

  private static double mean(List<Long> some) {
    return some.stream().mapToLong(Long::longValue).average().orElseThrow();
  }

  @Override
  public String toString() {
    return name + ": " + samples;
  }
}
