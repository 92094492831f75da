package dev.ritsem.multijvm.cluster;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.NumberedLoad;
import dev.ritsem.multijvm.SecuredCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The nodes of a cluster get new certificates one after the other while clients write. Each node
 * starts again in between, so it meets nodes that still have the earlier ones.
 */
@Tag("nightly")
@Timeout(600)
class CertificateRenewalIT {
  private static final int NODES = 3;
  private static final int PARTITIONS = 3;
  private static final int PER_SECOND = 300;

  @Test
  void certificatesAreRenewedUnderLoad(@TempDir Path directory) throws Exception {
    SecuredCluster cluster = SecuredCluster.start(directory, Map.of("min.insync.replicas", "2"));
    try {
      Clients.createTopic(cluster, new NewTopic("kept", PARTITIONS, (short) NODES));
      NumberedLoad load = NumberedLoad.patient("renewal", cluster, "kept", PARTITIONS, PER_SECOND);
      try (load) {
        awaitProgress(load);
        cluster.makeCertificates();
        for (int node = 0; node < NODES; node++) {
          cluster.renew(node);
          awaitProgress(load);
          cluster.restart(node);
          awaitProgress(load);
          Clients.awaitAllInSync(cluster, "kept", NODES);
        }
      }
      load.check(
          IntStream.range(0, PARTITIONS)
              .mapToObj(number -> Clients.readAll(cluster, new TopicPartition("kept", number)))
              .toList());
    } finally {
      cluster.stop();
    }
  }

  /** Waits until further records of each partition are acknowledged. */
  private static void awaitProgress(NumberedLoad load) {
    long[] before = load.acknowledgedByPartition();
    Deadline.in(Duration.ofMinutes(2))
        .await(
            "records are acknowledged",
            () -> {
              long[] now = load.acknowledgedByPartition();
              return IntStream.range(0, PARTITIONS).allMatch(i -> now[i] > before[i]);
            },
            () -> Arrays.toString(load.acknowledgedByPartition()));
  }
}
