package dev.ritsem.multijvm.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.ritsem.multijvm.Checkout;
import dev.ritsem.multijvm.ExternalProgram;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A running cluster changes from an earlier version to this one, node by node, and keeps all
 * acknowledged records and commits. The earlier version is built from this repository's history.
 */
@Tag("nightly")
@Timeout(900)
class RollingUpgradeIT {
  /** The commit of the earlier version: the oldest that docs/operations.md allows. */
  private static final String EARLIER =
      System.getProperty("ritsem.upgrade.from", "c22c4d67a50670e77f119603d0d04cfdae399a39");

  @RegisterExtension final RealCluster cluster = RealCluster.of(3);

  @Test
  void nothingIsLostWhileNodesAreUpgraded(@TempDir Path directory) throws IOException {
    Path earlier = build(directory.resolve("earlier"));
    cluster.prepare(directory);
    cluster.nodes().forEach(node -> node.install(earlier));
    cluster.launchAll();

    try (AuditedTopic topic = AuditedTopic.start(cluster, "upgraded")) {
      topic.awaitFlow();
      for (RealNode node : cluster.nodes()) {
        node.stop();
        node.install(Checkout.root());
        node.start();
        AuditedTopic.awaitAllInSync(cluster, topic.name());
      }
      topic.awaitFlow();
      topic.audit();
    }
  }

  private static Path build(Path home) throws IOException {
    Files.createDirectories(home);
    String root = Checkout.root().toString();
    assumeTrue(
        ExternalProgram.command("", "git", "-C", root, "cat-file", "-e", EARLIER).exitCode() == 0,
        "the history of this checkout does not have " + EARLIER);
    ExternalProgram.command(
            "",
            "sh",
            "-c",
            "git -C \"$0\" archive \"$1\" | tar -x -C \"$2\"",
            root,
            EARLIER,
            home.toString())
        .mustSucceed();
    ExternalProgram.build(
            home.resolve("pom.xml"),
            "package",
            "-Dmaven.test.skip=true",
            "-Dspotless.check.skip=true")
        .mustSucceed();
    return home;
  }
}
