package dev.ritsem.multijvm.cluster;

import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Seed;
import dev.ritsem.multijvm.Stopwatch;
import dev.ritsem.multijvm.link.Party;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * One fault after the other, chosen by a seed, the next often before the cluster has recovered from
 * the last: what no scenario thought of.
 *
 * <p>{@code -Dritsem.cluster.faults=N} makes it longer; {@code -Dritsem.test.seed=N} repeats the
 * choices of a failure, as far as the machine lets it.
 */
@Tag("nightly")
@Timeout(3_600)
class RandomFaultsIT {
  private static final int FAULTS = Integer.getInteger("ritsem.cluster.faults", 16);
  private static final int LONGEST_MS = 6_000;
  private static final String TOPIC = "random-faults";

  /** Only the scrubber finds damage in a follower's records, which no consumer reads. */
  @RegisterExtension
  final RealCluster cluster =
      RealCluster.of(3)
          .behindProxies()
          .with(NodeOptions.defaults().with("ritsem.scrub.interval.ms", "60000"));

  /** What can go wrong with one node. */
  private enum Fault {
    KILL,
    STOP,
    PAUSE,
    ISOLATE,
    CUT_FROM_PEERS,
    UNHEARD,
    DEAF,
    LOSE_ONE_PEER,
    SLOW,
    /** A file of the running node is damaged. */
    DAMAGE,
    KILL_AND_DAMAGE,
    STOP_AND_DAMAGE
  }

  @Test
  void manyFaultsLoseNoAcknowledgedRecord(@TempDir Path directory) {
    long seed = Seed.chosen();
    System.out.println("RandomFaultsIT: " + FAULTS + " faults, " + Seed.replay(getClass(), seed));
    Random random = new Random(seed);
    cluster.start(directory);
    try (AuditedTopic topic = AuditedTopic.start(cluster, TOPIC)) {
      for (int i = 1; i <= FAULTS; i++) {
        RealNode victim = cluster.node(1 + random.nextInt(3));
        Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
        Duration lasting = Duration.ofMillis(random.nextInt(LONGEST_MS));
        boolean isCalmAfterwards = random.nextInt(3) == 0;
        System.out.printf("RandomFaultsIT: %d %s %s for %s%n", i, fault, victim, lasting);
        if (fault.name().endsWith("DAMAGE")) {
          // The other replicas must have a copy of what this one is about to lose.
          AuditedTopic.awaitAllInSync(cluster, topic.name());
        }
        Stopwatch since = Stopwatch.start();
        begin(fault, victim, random);
        since.holdUntil(lasting);
        cluster.restore();
        if (isCalmAfterwards) {
          topic.awaitFlow();
        }
      }
      AuditedTopic.awaitAllInSync(cluster, topic.name());
      topic.awaitFlow();
      topic.audit();
    }
  }

  private void begin(Fault fault, RealNode victim, Random random) {
    Party node = Party.node(victim.nodeId());
    List<Party> peers = cluster.parties().stream().filter(party -> !party.equals(node)).toList();
    switch (fault) {
      case KILL -> victim.kill();
      case STOP -> victim.stop();
      case PAUSE -> victim.pause();
      case DAMAGE -> SegmentDamage.overwrite(victim, TOPIC, random);
      case KILL_AND_DAMAGE -> {
        victim.kill();
        SegmentDamage.any(victim, TOPIC, random);
      }
      case STOP_AND_DAMAGE -> {
        victim.stop();
        SegmentDamage.any(victim, TOPIC, random);
      }
      case ISOLATE -> cluster.network().isolate(node, cluster.parties());
      case CUT_FROM_PEERS -> cluster.network().cutFromPeers(node, cluster.parties());
      case UNHEARD -> peers.forEach(peer -> cluster.network().drop(node, peer));
      case DEAF -> peers.forEach(peer -> cluster.network().drop(peer, node));
      case LOSE_ONE_PEER -> cluster.network().separate(node, peers.get(random.nextInt(2)));
      case SLOW ->
          peers.forEach(peer -> cluster.network().delay(node, peer, Duration.ofMillis(50)));
    }
  }
}
