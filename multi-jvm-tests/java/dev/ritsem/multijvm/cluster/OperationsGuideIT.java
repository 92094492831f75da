package dev.ritsem.multijvm.cluster;

import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.GuideShell;
import dev.ritsem.multijvm.PortRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the guides in docs/guides/operate, run against a local cluster. */
@Tag("nightly")
@Timeout(600)
class OperationsGuideIT {
  private static final int PORTS = 13;

  /** The guides follow each of these with its counterpart in the local cluster. */
  private static final Pattern ON_A_SERVER = Pattern.compile("^systemctl | /var/lib/ritsem");

  @TempDir private Path directory;
  private final int port = PortRow.first(PORTS);

  @AfterEach
  void stopCluster() {
    run("ritsem cluster down");
  }

  @Test
  void maintenanceLeavesNoPartitionThatTheNextRestartStops() throws IOException {
    createCluster("");

    follow(
        "add-a-node", "remove-a-node", "restart-a-node", "replace-a-node", "rebalance-partitions");

    run("! ritsem health --output json | grep stopped-by-restarts");
  }

  @Test
  void everydayCommandsSucceed() throws IOException {
    createCluster("--set ritsem.tier=" + Files.createDirectory(directory.resolve("tier")));

    follow(
        "production-checklist",
        "reset-offsets",
        "manage-disks",
        "change-settings",
        "repair-corrupted-data",
        "troubleshooting",
        "tiered-storage");
  }

  @Test
  void replicasAreAddedAndRemoved() throws IOException {
    createCluster("");
    run("ritsem topics --alter --topic rides --replication-factor 1");
    awaitReplicasOfFirstPartition("\\d");

    run("ritsem move rides:0 --to 3,1");
    awaitReplicasOfFirstPartition("3,1");

    follow("replication-factor");
    awaitReplicasOfFirstPartition("3,1,2");
  }

  private void awaitReplicasOfFirstPartition(String pattern) {
    Pattern line = Pattern.compile("Partition: 0\\s.*Replicas: " + pattern + "\\s");
    Deadline.in(Duration.ofMinutes(1))
        .await(
            "the replicas are " + pattern,
            () -> line.matcher(run("ritsem topics --describe --topic rides")).find(),
            () -> run("ritsem topics --describe --topic rides"));
  }

  private void createCluster(String options) throws IOException {
    String page = GuideShell.page("operate/create-a-cluster");
    int local = page.indexOf("## Run a local cluster");
    runAll(
        page.substring(local)
            .replace(
                "--nodes 3",
                "--nodes 3 --port %d --cluster-port %d %s".formatted(port, port + 10, options)));
    runAll(page.substring(page.indexOf("## 4. "), local));
  }

  private void follow(String... guides) throws IOException {
    for (String guide : guides) {
      runAll(GuideShell.page("operate/" + guide));
    }
  }

  private void runAll(String text) {
    GuideShell.commands(text).stream()
        .filter(ON_A_SERVER.asPredicate().negate())
        .forEach(this::run);
  }

  private String run(String command) {
    return GuideShell.run(directory, command.replace("localhost:9092", "localhost:" + port))
        .mustSucceed()
        .out();
  }
}
