package dev.ritsem.broker.replication.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.role.AppendOutcomes;
import dev.ritsem.broker.replication.role.Batches;
import dev.ritsem.testing.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Three replicas with some records, for tests that remove or damage their files. */
final class RecoveringCluster implements AutoCloseable {
  static final BrokerId ONE = new BrokerId(1);
  static final BrokerId TWO = new BrokerId(2);
  static final List<BrokerId> ALL = List.of(ONE, TWO, new BrokerId(3));

  final ReplicationTestCluster cluster;
  private final AppendOutcomes answers = new AppendOutcomes();
  private final List<String> written = new ArrayList<>();

  RecoveringCluster(Path home) {
    cluster = ReplicationTestCluster.start(home, Map.of("min.insync.replicas", "2"));
    append(10);
  }

  void append(int records) {
    for (int i = 0; i < records; i++) {
      String value = "value-" + written.size();
      leader().append(Batches.allReplicas(value), answers);
      assertThat(answers.next().error()).isEqualTo(ErrorCode.NONE);
      written.add(value);
    }
    cluster.registration().replicas().forEach(id -> cluster.awaitHighWatermark(id, written.size()));
  }

  /** Appends one record, which a leader may refuse that has already noticed a loss. */
  void appendUnlessRefused() {
    String value = "value-" + written.size();
    Partition leader =
        cluster.partition(Objects.requireNonNullElse(cluster.registration().leader(), ONE));
    leader.append(Batches.allReplicas(value), answers);
    if (answers.next().error() == ErrorCode.NONE) {
      written.add(value);
    }
  }

  void deleteRecordsBefore(long offset) {
    assertThat(leader().deleteRecords(offset).toCompletableFuture().join().lowWatermark())
        .isEqualTo(offset);
  }

  private Partition leader() {
    return cluster.leader(Objects.requireNonNull(cluster.registration().leader()));
  }

  /** Lowers the replication factor to one. */
  void keepOnly(BrokerId id) {
    cluster.reassignTo(id);
    Patience.await(
        "one replica remains", () -> cluster.registration().replicas().equals(List.of(id)));
  }

  /**
   * Waits until all replicas are in sync, and have the records from an offset on in their files.
   */
  void awaitHealthy(int logStartOffset) {
    List<String> kept = written.subList(logStartOffset, written.size());
    Patience.await(
        "all replicas are intact and in sync",
        () -> {
          // A leader waits before it repeats a proposal that was refused.
          cluster.clock.advanceMs(50);
          PartitionRegistration partition = cluster.registration();
          return partition.isr().size() == partition.replicas().size()
              && partition.leader() != null
              && partition.offlineReplicas().isEmpty()
              && partition.recovery().reports().isEmpty()
              && partition.replicas().stream().allMatch(id -> has(id, logStartOffset, kept));
        });
    assertThat(cluster.registration().recovery().lost()).isNull();
  }

  private boolean has(BrokerId id, int logStartOffset, List<String> values) {
    Partition replica = cluster.partition(id);
    LogView log = replica.view().log();
    return log != null
        && !replica.isSuspect()
        && log.logStartOffset() == logStartOffset
        && log.highWatermark() >= written.size()
        && values.stream().allMatch(segmentOf(id)::contains);
  }

  private String segmentOf(BrokerId id) {
    try {
      return Files.readString(cluster.segments(id).get(0), StandardCharsets.ISO_8859_1);
    } catch (IOException | IndexOutOfBoundsException notRestoredYet) {
      return "";
    }
  }

  /** The files below a directory, in order. */
  static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /** Removes a file or directory at once, by moving it out of the node's sight. */
  static void remove(Path path, Path bin) throws IOException {
    Files.move(path, Files.createTempDirectory(bin, "removed").resolve(path.getFileName()));
  }

  @Override
  public void close() {
    cluster.close();
  }
}
