package dev.ritsem.multijvm.cluster;

import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.wire.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * The record bytes of a partition in each replica. Those of in-sync replicas are equal, independent
 * of their segments.
 */
final class ReplicaFiles {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private ReplicaFiles() {}

  /** Returns when all replicas of the idle topic hold the same, which must not take long. */
  static void mustAgree(RealCluster cluster, String topic, int partitions) {
    List<TopicPartitionInfo> described = AuditedTopic.describe(cluster, topic).partitions();
    for (int p = 0; p < partitions; p++) {
      List<RealNode> nodes =
          described.get(p).replicas().stream().map(one -> cluster.node(one.id())).toList();
      String directory = topic + "-" + p;
      Deadline.in(LIMIT)
          .await(
              "all replicas of " + directory + " hold the same bytes",
              () -> agree(nodes, directory),
              () -> sizes(nodes, directory));
    }
  }

  /** For each partition, the offset after the last record that any of the nodes has on its disk. */
  static long[] furthestEnds(List<RealNode> nodes, String topic, int partitions)
      throws IOException {
    long[] ends = new long[partitions];
    for (RealNode node : nodes) {
      for (int p = 0; p < partitions; p++) {
        ByteBuffer batches = ByteBuffer.wrap(bytes(node, topic + "-" + p));
        for (int at = 0; RecordBatch.fits(batches, at); ) {
          RecordBatch batch = RecordBatch.at(batches, at);
          ends[p] = Math.max(ends[p], batch.nextOffset());
          at += batch.sizeInBytes();
        }
      }
    }
    return ends;
  }

  private static boolean agree(List<RealNode> nodes, String directory) throws IOException {
    byte[] first = bytes(nodes.get(0), directory);
    for (RealNode node : nodes.subList(1, nodes.size())) {
      if (!Arrays.equals(first, bytes(node, directory))) {
        return false;
      }
    }
    return first.length > 0;
  }

  private static byte[] bytes(RealNode node, String directory) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try (Stream<Path> files = Files.list(node.logDirectory().resolve(directory))) {
      for (Path file : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        all.write(Files.readAllBytes(file));
      }
    }
    return all.toByteArray();
  }

  private static String sizes(List<RealNode> nodes, String directory) {
    StringBuilder text = new StringBuilder();
    for (RealNode node : nodes) {
      try {
        text.append(node).append(": ").append(bytes(node, directory).length).append(" bytes; ");
      } catch (IOException e) {
        text.append(node).append(": ").append(e).append("; ");
      }
    }
    return text.toString();
  }
}
