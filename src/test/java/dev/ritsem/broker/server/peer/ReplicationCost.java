package dev.ritsem.broker.server.peer;

import com.sun.management.OperatingSystemMXBean;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.replication.fetch.PeerFixture;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What one gigabyte costs on its way from a leader to one follower, both sides and the kernel's
 * share together, over loopback: run it as a program. The leader appends batches of 16 KB, five
 * ahead of the follower, as a producer with default settings does.
 *
 * <p>Arguments: partitions, batch bytes, batches ahead, seconds.
 */
public final class ReplicationCost {
  private static final int FILE_BYTES = 64 << 20;

  private ReplicationCost() {}

  public static void main(String[] arguments) throws Exception {
    int partitions = argument(arguments, 0, 4);
    int batchBytes = argument(arguments, 1, 16_384);
    int ahead = argument(arguments, 2, 5);
    int seconds = argument(arguments, 3, 5);
    Path path = Files.createTempFile("replication-cost", ".log");
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.READ)) {
      byte[] block = new byte[1 << 20];
      new Random(1).nextBytes(block);
      for (int i = 0; i < FILE_BYTES / block.length; i++) {
        file.write(ByteBuffer.wrap(block));
      }
      Map<TopicId, FilePartition> leaders = new HashMap<>();
      try (PeerFixture fixture = new PeerFixture((topicId, partition) -> leaders.get(topicId))) {
        AtomicLong appended = new AtomicLong();
        for (int i = 0; i < partitions; i++) {
          TopicId topicId = new TopicId(1, i + 1);
          FilePartition[] self = new FilePartition[1];
          FilePartition partition =
              new FilePartition(
                  topicId,
                  file,
                  () ->
                      // The next requests come in a turn of the loop of their own.
                      fixture
                          .leaderLoops
                          .executors()
                          .get(0)
                          .execute(() -> produce(self[0], batchBytes, ahead, appended)));
          self[0] = partition;
          leaders.put(topicId, partition);
        }
        List<CountingFollower> followers = new ArrayList<>();
        var link = fixture.links().link(PeerFixture.LEADER);
        leaders.keySet().forEach(id -> followers.add(new CountingFollower(link, id, bytes -> {})));
        leaders.values().forEach(partition -> produce(partition, batchBytes, ahead, appended));
        for (int run = 0; run < 4; run++) {
          measure(followers, leaders, seconds);
        }
      }
    } finally {
      Files.delete(path);
    }
  }

  private static void produce(
      FilePartition partition, int batchBytes, int ahead, AtomicLong appended) {
    while (partition.logEnd.get() - partition.followerEnd.get() < (long) ahead * batchBytes) {
      appended.addAndGet(batchBytes);
      partition.append(batchBytes);
    }
  }

  private static void measure(
      List<CountingFollower> followers, Map<TopicId, FilePartition> leaders, int seconds)
      throws InterruptedException {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    long cpu = system.getProcessCpuTime();
    long bytes = followers.stream().mapToLong(f -> f.logEnd.get()).sum();
    long answers = followers.stream().mapToLong(f -> f.answers.get()).sum();
    long asked = leaders.values().stream().mapToLong(p -> p.answers.get()).sum();
    long start = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    double took = (System.nanoTime() - start) / 1e9;
    double usedCpu = (system.getProcessCpuTime() - cpu) / 1e9;
    bytes = followers.stream().mapToLong(f -> f.logEnd.get()).sum() - bytes;
    answers = followers.stream().mapToLong(f -> f.answers.get()).sum() - answers;
    asked = leaders.values().stream().mapToLong(p -> p.answers.get()).sum() - asked;
    double gb = bytes / 1e9;
    System.out.printf(
        "%.2f CPU s/GB, %.0f MB/s, %.1f KB per answer, %.1f us CPU per answer, %.2f asked per answer%n",
        usedCpu / gb,
        bytes / 1e6 / took,
        bytes / 1e3 / answers,
        usedCpu * 1e6 / answers,
        (double) asked / answers);
  }

  private static int argument(String[] arguments, int index, int otherwise) {
    return index < arguments.length ? Integer.parseInt(arguments[index]) : otherwise;
  }
}
