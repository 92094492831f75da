package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.OtherWork;
import dev.ritsem.multijvm.RealCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A machine that is busy with other things makes nodes look dead. How often that happens, and what
 * it costs, is what {@code ritsem.cluster.profile} weighs; nothing may be lost by either. Where the
 * other programs have sessions of their own, Linux gives each as much as the whole cluster and the
 * client of this test. Nodes are shut out then, which they should not be: that case fails.
 *
 * <p>{@code -Dritsem.busy.programs=N} sets how many programs compete for each processor, {@code
 * -Dritsem.busy.seconds=N} for how long.
 */
@Tag("nightly")
@Tag("alone")
@Timeout(600)
class BusyMachineIT {
  private static final int PROGRAMS_PER_PROCESSOR = Integer.getInteger("ritsem.busy.programs", 4);
  private static final Duration BUSY =
      Duration.ofSeconds(Integer.getInteger("ritsem.busy.seconds", 60));
  private static final Set<Integer> ALL = Set.of(0, 1, 2, 3, 4, 5);

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  @ParameterizedTest
  @CsvSource({"safe, SHARED", "fast, SHARED", "safe, OWN"})
  void aBusyMachineLosesNoRecords(
      String profile, OtherWork.Session session, @TempDir Path directory) {
    cluster.with(NodeOptions.defaults().with("ritsem.cluster.profile", profile)).start(directory);
    try (AuditedTopic topic = AuditedTopic.start(cluster, "busy-" + profile)) {
      long fencedBefore = said("Fencing broker");
      topic.watchGaps();
      try (OtherWork work = OtherWork.start(PROGRAMS_PER_PROCESSOR, session)) {
        work.lastFor(BUSY);
      }
      topic.awaitFlow();
      topic.reportGaps("busy machine, profile " + profile + ", session " + session, ALL);
      System.out.printf(
          "BUSY %s, %s: %d brokers fenced, %d leases lapsed, %d nodes shut out%n",
          profile,
          session,
          said("Fencing broker") - fencedBefore,
          said("Lease expired"),
          shutOut());
      AuditedTopic.awaitAllInSync(cluster, topic.name());
      topic.audit();
      assertThat(shutOut()).as("nodes that were shut out").isZero();
    }
  }

  private long shutOut() {
    return said("restarting it");
  }

  /** How often the nodes have logged it. */
  private long said(String words) {
    return cluster.nodes().stream()
        .flatMap(node -> node.log().lines())
        .filter(line -> line.contains(words))
        .count();
  }
}
