package dev.ritsem.multijvm.group;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Seed;
import dev.ritsem.multijvm.Stopwatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Members join, leave, crash and stall while nodes are killed, stopped and halted, the coordinator
 * more often than others; in the end every record was processed, and what must not be never was.
 *
 * <p>{@code -Dritsem.group.faults=N} makes it longer; {@code -Dritsem.test.seed=N} repeats the
 * choices of a failure, as far as the machine lets it.
 */
@Tag("nightly")
@Timeout(3_600)
class GroupRandomFaultsIT {
  private static final int FAULTS = Integer.getInteger("ritsem.group.faults", 12);
  private static final int LONGEST_MS = 5_000;
  private static final int STALL_MS = MemberKind.SESSION_MS + 2_000;

  /** Who stalls for longer is taken for dead, and finds out when it commits. */
  private static final Map<String, Object> IMPATIENT = Map.of("max.poll.interval.ms", 5_000);

  private static final int PARTITIONS = 12;
  private static final int REPLICAS = 3;
  private static final int MEMBERS_MIN = 2;
  private static final int MEMBERS_MAX = 6;

  @RegisterExtension final RealCluster cluster = RealCluster.of(3).with(MemberKind.quickGroups());

  /** What may happen to a node. */
  private enum Fault {
    KILL,
    STOP,
    PAUSE
  }

  @ParameterizedTest
  @EnumSource
  void faultsOfMembersAndNodesLoseNoRecords(MemberKind kind, @TempDir Path directory) {
    long seed = Seed.chosen();
    System.out.println("GroupRandomFaultsIT: " + FAULTS + ", " + Seed.replay(getClass(), seed));
    Random random = new Random(seed);
    cluster.start(directory);
    try (AuditedGroup group = AuditedGroup.start(cluster, "faults-" + kind, PARTITIONS, REPLICAS)) {
      for (int i = 0; i < MEMBERS_MIN + 1; i++) {
        group.join(kind, IMPATIENT);
      }
      group.awaitEvenSpread(cluster::logTails);
      group.awaitProgress(cluster::logTails);
      for (int i = 1; i <= FAULTS; i++) {
        RealNode victim =
            cluster.node(random.nextBoolean() ? group.coordinator() : 1 + random.nextInt(3));
        Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
        Duration lasting = Duration.ofMillis(random.nextInt(LONGEST_MS));
        System.out.printf("GroupRandomFaultsIT: %d %s %s for %s%n", i, fault, victim, lasting);
        Stopwatch since = Stopwatch.start();
        begin(fault, victim);
        disturb(group, kind, random);
        since.holdUntil(lasting);
        cluster.restore();
        if (random.nextInt(3) == 0) {
          group.awaitProgress(cluster::logTails);
        }
      }
      Clients.awaitAllInSync(cluster, group.name(), REPLICAS);
      group.awaitEvenSpread(cluster::logTails);
      group.awaitProgress(cluster::logTails);
      group.audit();
    }
  }

  private static void begin(Fault fault, RealNode victim) {
    switch (fault) {
      case KILL -> victim.kill();
      case STOP -> victim.stop();
      case PAUSE -> victim.pause();
    }
  }

  /** One member comes, goes, dies or stands still. */
  private static void disturb(AuditedGroup group, MemberKind kind, Random random) {
    int members = group.members().size();
    GroupMember member = group.members().get(random.nextInt(members));
    int choice = random.nextInt(4);
    System.out.printf("GroupRandomFaultsIT:   choice %d, %s%n", choice, member.name());
    if ((choice == 0 && members < MEMBERS_MAX) || members <= MEMBERS_MIN) {
      group.join(kind, IMPATIENT);
    } else if (choice == 1) {
      group.leave(member);
    } else if (choice == 2) {
      group.crash(member);
    } else {
      member.stall(Duration.ofMillis(random.nextInt(STALL_MS)));
    }
  }
}
