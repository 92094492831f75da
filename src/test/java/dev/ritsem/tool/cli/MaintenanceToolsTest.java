package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands that prepare restarts, move replicas, elect leaders and change voters. */
@Tag("pre-merge")
@RitsemTest(settings = "offsets.topic.num.partitions=1")
@Timeout(120)
class MaintenanceToolsTest {
  private static String servers = "";

  @BeforeAll
  static void nodeStarted(@BootstrapServers String started) throws Exception {
    servers = started;
    LaggingGroup.create(servers);
  }

  @Test
  void aNodeWithoutOtherReplicasMayRestartOnlyIfTheOutageIsAccepted() {
    ToolRun refused = client("can-restart", "1");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.out()).startsWith("no:").contains("would be offline", "--accept-outage");
    assertThat(client("can-restart", "1", "--accept-outage").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("can-restart", "7", "--accept-outage").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(client("can-restart", "7").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(client("drain", "1").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(client("drain", "1", "--replicas").exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(client("drain", "7", "--replicas").err()).contains("there is no node 7");
    assertThat(client("drain", "1", "--replicas", "--undo").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void theBalancerIsShownAndPaused() {
    assertThat(client("balance").out()).startsWith("Balancer: ").contains("REPLICAS", "DATA");
    assertThat(client("balance", "--plan").out()).contains("No moves are needed.");
    assertThat(client("balance", "--output", "json").out()).contains("\"phase\"");
    assertThat(client("balance", "--pause").out()).contains("ritsem balance --resume");
    assertThat(client("balance", "--now").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("balance", "--resume").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(client("balance", "--pause", "--now").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  @RitsemTest(nodes = 3)
  void aNodeIsEmptied(RitsemCluster cluster) {
    cluster.createTopic("spread", 6, 2, Map.of());
    String servers = cluster.bootstrapServers();
    String[] drain = {"drain", "2", "--replicas", "--bootstrap-server", servers};
    String cordon =
        "configs --alter --broker 2 --add-config cordoned.log.dirs=* --bootstrap-server";
    assertThat(ToolRun.of((cordon + ' ' + servers).split(" ")).exitCode()).isEqualTo(ExitCode.OK);

    ToolRun begun = ToolRun.of(drain);
    assertThat(begun.exitCode()).as(begun.out() + begun.err()).isEqualTo(ExitCode.OK);
    assertThat(begun.out()).matches("Node 2 has ([1-9]) replicas?; moving \\1 to other nodes.\n");
    Patience.await(() -> ToolRun.of(drain).out().startsWith("Node 2 has 0 replicas"));

    assertThat(ToolRun.of("drain", "3", "--replicas", "--bootstrap-server", servers).out())
        .as("none moves to the node that was emptied")
        .endsWith("; moving 0 to other nodes.\n");
  }

  @Test
  @RitsemTest(nodes = 3)
  void replicasMoveToChosenNodes(RitsemCluster cluster) {
    cluster.createTopic("moved", 3, 2, Map.of());
    String servers = cluster.bootstrapServers();

    assertThat(at(servers, "move moved --to 1").err()).contains("specify at least that many nodes");
    assertThat(at(servers, "move moved --to 1,9").err()).contains("node 9 is not running");
    assertThat(at(servers, "move moved:7 --to 1,2").err()).contains("no partition 7");
    assertThat(at(servers, "move moved:0 --to 3,1 --dry-run").out()).doesNotContain(" moves");

    ToolRun begun = at(servers, "move moved --to 1,2 --throttle 50000000");
    assertThat(begun.exitCode()).as(begun.out() + begun.err()).isEqualTo(ExitCode.OK);
    assertThat(begun.out()).contains("at most 50.0 MB per second", " moves");
    Patience.await(
        "the moves end",
        () -> at(servers, "move").out().equals("No reassignments are in progress.\n"));
    assertThat(at(servers, "move moved --to 1,2").out())
        .startsWith("The replicas are already on these nodes.")
        .contains("--replication-factor");
    assertThat(at(servers, "move moved --throttle 0").out())
        .contains("Removed the replication throttle");
    assertThat(at(servers, "move moved --cancel").out()).contains("None of these partitions");

    ToolRun disk = at(servers, "move moved:0 --disk 1:/nowhere");
    assertThat(disk.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(disk.out()).startsWith("moved-0 cannot be moved: ");
    assertThat(at(servers, "disks 2").out().lines())
        .hasSize(2)
        .last()
        .asString()
        .contains("usable");
  }

  @Test
  void aMoveThatIsRefusedSetsNoThrottle() {
    ToolRun refused = at(servers, "move orders --to 9 --throttle 1000");

    assertThat(refused.err()).contains("node 9 is not running");
    assertThat(refused.out()).isEmpty();
    assertThat(at(servers, "configs --describe --topic orders").out())
        .contains("orders")
        .doesNotContain("throttled");
  }

  @Test
  void anUncleanElectionNeedsConsent() {
    assertThat(client("elect", "--unclean", "--accept-data-loss").exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(client("elect", "orders", "--unclean").err()).contains("--accept-data-loss");
    assertThat(client("elect").out()).isEqualTo("Elected a new leader for 0 partitions.\n");
  }

  @Test
  @RitsemTest(nodes = 3)
  void aVoterIsRemovedAndAddedAgain(RitsemCluster cluster) {
    String servers = cluster.bootstrapServers();

    assertThat(at(servers, "voters").out().lines().filter(line -> line.contains(" voter")))
        .hasSize(3);
    assertThat(at(servers, "voters --remove 9").err()).contains("node 9 is not a voter");
    ToolRun removed = at(servers, "voters --remove 3");
    assertThat(removed.out()).as(removed.err()).containsPattern("3 +observer");
    Patience.await(
        "it is a voter again", () -> at(servers, "voters --add 3").exitCode() == ExitCode.OK);
    assertThat(at(servers, "voters").out()).containsPattern("3 +voter");
  }

  @Test
  @RitsemTest(nodes = 3)
  void neitherADrainNorAnotherMoveChangesAReassignment(RitsemCluster cluster) throws Exception {
    TopicPartition partition = new TopicPartition("moving", 0);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
      admin.createTopics(List.of(new NewTopic("moving", Map.of(0, List.of(1, 2))))).all().get();
      cluster.stopNode(3);
      admin
          .alterPartitionReassignments(
              Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(1, 3)))))
          .all()
          .get();

      ToolRun.of("drain", "1", "--bootstrap-server", cluster.bootstrapServers());
      ToolRun move = at(cluster.bootstrapServers(), "move moving --to 2,1");

      assertThat(move.err())
          .contains("moving-0 is already being reassigned", "move moving --cancel");
      assertThat(admin.listPartitionReassignments().reassignments().get().get(partition))
          .extracting(PartitionReassignment::removingReplicas)
          .isEqualTo(List.of(2));
    }
  }

  private static ToolRun at(String servers, String line) {
    return ToolRun.of((line + " --bootstrap-server " + servers).split(" "));
  }

  private static ToolRun client(String command, String... arguments) {
    return ToolRun.at(servers, "", command, arguments);
  }
}
