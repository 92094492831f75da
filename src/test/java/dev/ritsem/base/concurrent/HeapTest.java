package dev.ritsem.base.concurrent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real heap under each collector, in a JVM of its own. */
@Tag("pre-merge")
@Timeout(120)
class HeapTest {
  /** Fills its heap, frees parts of it, and prints each time whether the heap is nearly full. */
  static final class Filler {
    /** Nearly full, but G1 still has room to compact without stopping all threads. */
    private static final double FILLED_SHARE = 0.89;

    private static final int CHUNK_BYTES = 1_000;
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final Object[] chunks = new Object[200_000];
    private static long fullCollections;

    /** What the JVM needs before the first chunk; it grows with the class path. */
    private static long ownBytes;

    private Filler() {}

    public static void main(String[] arguments) {
      Heap.REAL.collect();
      ownBytes = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
      fill();
      report("filled");
      // No part of the heap becomes empty, so only compaction makes room.
      for (int i = 0; i < chunks.length; i += 2) {
        chunks[i] = null;
      }
      report("thinned");
      fill();
      report("refilled");
      Arrays.fill(chunks, null);
      report("emptied");
      System.out.println("stopped " + (fullCollections > 0));
    }

    private static void fill() {
      long oldGenerationBytes =
          ManagementFactory.getMemoryPoolMXBeans().stream()
              .filter(pool -> pool.getType() == MemoryType.HEAP)
              .mapToLong(pool -> pool.getUsage().getMax())
              .max()
              .orElseThrow();
      for (int i = 0; i < (FILLED_SHARE * oldGenerationBytes - ownBytes) / CHUNK_BYTES; i++) {
        if (chunks[i] == null) {
          chunks[i] = new byte[CHUNK_BYTES - ARRAY_HEADER_BYTES];
        }
      }
    }

    private static void report(String state) {
      long before = fullCollectionsSoFar();
      Heap.REAL.collect();
      fullCollections += fullCollectionsSoFar() - before;
      System.out.println(state + " " + Heap.REAL.isFullerThan(Heap.NEARLY_FULL));
    }

    private static long fullCollectionsSoFar() {
      return ManagementFactory.getGarbageCollectorMXBeans().stream()
          .filter(one -> Set.of("MarkSweepCompact", "G1 Old Generation").contains(one.getName()))
          .mapToLong(GarbageCollectorMXBean::getCollectionCount)
          .sum();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-XX:+UseSerialGC -Xmn4m, true",
    "-XX:+UseG1GC -Xmn2m, true",
    "-XX:+UseG1GC -Xmn2m -XX:+ExplicitGCInvokesConcurrent, false",
    "-XX:+UseZGC, false"
  })
  void aCollectionShowsWhetherTheHeapIsNearlyFull(String collector, boolean stopsAllThreads)
      throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(collector.split(" ", -1)));
    command.addAll(List.of("-Xms192m", "-Xmx192m", "-cp", System.getProperty("java.class.path")));
    command.add(Filler.class.getName());
    Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      assertThat(new String(program.getInputStream().readAllBytes(), UTF_8).lines())
          .containsSubsequence(
              "filled true",
              "thinned false",
              "refilled true",
              "emptied false",
              "stopped " + stopsAllThreads);
    } finally {
      program.destroyForcibly();
    }
  }
}
