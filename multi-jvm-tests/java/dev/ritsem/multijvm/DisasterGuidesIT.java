package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of the guides for a deleted topic, a backup and a standby site, in the order of the
 * documents.
 */
@Tag("nightly")
@Timeout(600)
class DisasterGuidesIT {
  private static final Pattern EXIT_CODE = Pattern.compile("# exit code (\\d)");
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @RegisterExtension final RealNodes nodes = new RealNodes();

  @TempDir Path directory;

  private String variables = "";

  @Test
  void aDeletedTopicReturns() throws IOException {
    RealNode node = start("node");
    variables = "export RITSEM_BOOTSTRAP_SERVERS=%s;".formatted(node.bootstrap());
    String guide = GuideShell.page("operate/recover-a-deleted-topic");
    run("ritsem topics --create --topic orders && seq 3 | ritsem produce --topic orders");
    run("ritsem topics --delete --topic orders");

    follow(guide, "## 2. Find the topic", "### If the name is in use");

    assertThat(values(node)).containsExactly("1", "2", "3");
  }

  @Test
  void aTopicAndAClusterAreRestored() throws IOException {
    RealNode node = start("node");
    RealNode fresh = start("fresh");
    Path store = Files.createDirectory(directory.resolve("backup"));
    variables =
        "export RITSEM_BOOTSTRAP_SERVERS=%s; BACKUP=%s NEW=%s;"
            .formatted(node.bootstrap(), store, fresh.bootstrap());
    String guide = GuideShell.page("operate/backup-and-restore");
    run("ritsem topics --create --topic orders && seq 3 | ritsem produce --topic orders");

    try (BackupProgram backup = new BackupProgram(node, store.toString(), "--interval", "1s")) {
      variables += "TIME=%s;".formatted(backup.nextPoint());
      run("echo bad | ritsem produce --topic orders");
      backup.nextPoint();
      follow(guide, "## 2. Check it", "### Old records");
    }

    assertThat(values(fresh)).containsExactly("1", "2", "3");
    assertThat(Clients.readAll(node, new TopicPartition("orders-before", 0))).hasSize(3);
  }

  @Test
  void aSiteIsLostAndReturns() throws IOException {
    RealNode east = start("east");
    RealNode west = start("west");
    variables = "EAST=%s WEST=%s;".formatted(east.bootstrap(), west.bootstrap());
    String guide = GuideShell.page("operate/standby-site");
    run("ritsem topics --create --topic orders --bootstrap-server $EAST");
    write("copied", "$EAST");

    follow(guide, "## Set up the standby", "## Rehearse");
    Deadline.in(LIMIT).await("the copy", () -> values(west).equals(List.of("copied")));
    follow(guide, "## Rehearse", "## Fail over");

    run("ritsem link pause east --bootstrap-server $WEST");
    write("lost", "$EAST");
    east.kill();
    follow(guide, "## Fail over", "## Make the old site");
    write("failed-over", "$WEST");

    east.start();
    follow(guide, "## Make the old site", "After a failover, east");
    Deadline.in(LIMIT)
        .await(
            "the stop",
            () ->
                GuideShell.run(directory, variables + "ritsem link status --bootstrap-server $EAST")
                    .out()
                    .contains("orders-0: stopped"));
    follow(guide, "After a failover, east", "## Switch as planned");
    assertThat(directory.resolve("orders-at-east.json")).content().contains("lost");

    follow(guide, "## Switch as planned", "To use the old cluster");
    write("failed-back", "$EAST");

    Deadline.in(LIMIT).await("the copy", () -> values(west).size() == 3);
    assertThat(List.of(values(east), values(west)))
        .containsOnly(List.of("copied", "failed-over", "failed-back"));
  }

  private RealNode start(String name) {
    RealNode node = nodes.prepare(directory.resolve(name), NodeOptions.defaults());
    node.start();
    return node;
  }

  private void follow(String guide, String from, String to) {
    GuideShell.commands(guide.substring(guide.indexOf(from), guide.indexOf(to))).forEach(this::run);
  }

  private void write(String value, String cluster) {
    run("echo %s | ritsem produce --topic orders --bootstrap-server %s".formatted(value, cluster));
  }

  private void run(String command) {
    Matcher expected = EXIT_CODE.matcher(command);
    Verdict verdict = GuideShell.run(directory, variables + command);
    assertThat(verdict.exitCode())
        .as("%s", verdict)
        .isEqualTo(expected.find() ? Integer.parseInt(expected.group(1)) : 0);
  }

  private static List<String> values(RealNode node) {
    return Clients.readAll(node, new TopicPartition("orders", 0), Map.of()).stream()
        .map(record -> new String(record.value(), StandardCharsets.UTF_8))
        .toList();
  }
}
