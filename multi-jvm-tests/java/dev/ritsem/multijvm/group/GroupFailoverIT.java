package dev.ritsem.multijvm.group;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Stopwatch;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/** The node that coordinates a group is killed or stopped while its members work. */
@Tag("pre-merge")
@Timeout(600)
class GroupFailoverIT {
  private static final int PARTITIONS = 12;
  private static final int REPLICAS = 3;
  private static final int MEMBERS = 4;

  @RegisterExtension
  static final RealCluster CLUSTER = RealCluster.of(3).with(MemberKind.quickGroups());

  @TempDir static Path directory;

  @BeforeAll
  static void startCluster() {
    CLUSTER.start(directory);
  }

  @AfterEach
  void restoreCluster() {
    CLUSTER.restore();
  }

  @ParameterizedTest
  @EnumSource(names = "EAGER", mode = Mode.EXCLUDE)
  void membersGoOnWhenTheCoordinatorIsKilledAndOneOfThemCrashes(MemberKind kind) {
    try (AuditedGroup group = started("killed-" + kind, kind)) {
      RealNode victim = CLUSTER.node(group.coordinator());
      Stopwatch since = Stopwatch.start();
      victim.kill();
      group.awaitProgress(CLUSTER::logTails);
      group.reportRecovery("kill -9 of the coordinator", since);

      group.crash(group.members().get(0));
      group.awaitEvenSpread(CLUSTER::logTails);
      CLUSTER.restore();
      group.join(kind);
      group.awaitEvenSpread(CLUSTER::logTails);
      group.awaitProgress(CLUSTER::logTails);
      group.audit();
    }
  }

  @Test
  @Tag("nightly")
  void membersGoOnWhenNodeAfterNodeIsRestarted() {
    restartNodeAfterNode(MemberKind.CONSUMER);
  }

  @Tag("nightly")
  @Test
  void membersOfTheClassicProtocolGoOnWhenNodeAfterNodeIsRestarted() {
    restartNodeAfterNode(MemberKind.COOPERATIVE);
  }

  private static void restartNodeAfterNode(MemberKind kind) {
    try (AuditedGroup group = started("rolling-" + kind, kind)) {
      for (RealNode node : CLUSTER.nodes()) {
        Stopwatch since = Stopwatch.start();
        node.stop();
        group.awaitProgress(CLUSTER::logTails);
        group.reportRecovery("SIGTERM of " + node, since);
        node.start();
        CLUSTER.awaitAll();
        Clients.awaitAllInSync(CLUSTER, group.name(), REPLICAS);
      }
      group.awaitEvenSpread(CLUSTER::logTails);
      group.audit();
    }
  }

  private static AuditedGroup started(String name, MemberKind kind) {
    AuditedGroup group = AuditedGroup.start(CLUSTER, name, PARTITIONS, REPLICAS);
    Clients.awaitAllInSync(CLUSTER, name, REPLICAS);
    for (int i = 0; i < MEMBERS; i++) {
      group.join(kind);
    }
    group.awaitEvenSpread(CLUSTER::logTails);
    group.awaitProgress(CLUSTER::logTails);
    Clients.awaitAllInSync(CLUSTER, "__consumer_offsets", REPLICAS);
    return group;
  }
}
