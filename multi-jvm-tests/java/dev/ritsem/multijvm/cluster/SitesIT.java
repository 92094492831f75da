package dev.ritsem.multijvm.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Deadline;
import dev.ritsem.multijvm.GuideShell;
import dev.ritsem.multijvm.NodeOptions;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Verdict;
import dev.ritsem.multijvm.link.Party;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The layouts, settings and commands of docs/guides/operate/span-sites.md, with the loss of a whole
 * site under load. Node 5 is the third site, or the tie-breaker.
 */
@Tag("nightly")
@Timeout(600)
class SitesIT {
  private static final List<Integer> NORTH = List.of(1, 2);
  private static final List<Integer> SOUTH = List.of(3, 4);
  private static final int THIRD = 5;
  private static final int PER_SECOND = 300;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @RegisterExtension final RealCluster cluster = RealCluster.of(5).behindProxies();
  @TempDir private Path directory;
  private String guide = "";

  /** Where the operator's commands go. */
  private int contact = 1;

  @BeforeEach
  void readGuide() throws IOException {
    guide = GuideShell.page("operate/span-sites");
  }

  @Test
  void twoOfThreeSitesGoOnByThemselves() {
    NodeOptions options = optionsOf("### Three sites");
    start(options, options.with("broker.rack", "west"));
    try (AuditedTopic topic = AuditedTopic.start(cluster, "audited", (short) 3, PER_SECOND)) {
      List<Integer> lost = siteOfController();
      Set<Integer> led = new TreeSet<>();
      lost.forEach(id -> led.addAll(topic.ledBy(cluster.node(id))));
      topic.watchGaps();

      cutOff(lost);
      topic.awaitFlow();
      topic.reportGaps("one of three sites is cut off", led);

      cluster.restore();
      topic.awaitFlow();
      topic.audit();
    }
  }

  @Test
  void oneOfTwoSitesGoesOnWhenTheOperatorSaysSo() throws IOException {
    startTwoSites();
    try (AuditedTopic topic = AuditedTopic.start(cluster, "audited", (short) 4, PER_SECOND)) {
      List<Integer> lost = siteOfController();
      cutOff(lost);
      awaitMissingRack();

      writeWithoutLostSite(topic, endsIn(lost, topic));

      requireTwoRacksAndAudit(topic);
    }
  }

  /** With min.insync.replicas alone, the north would acknowledge records that the south lacks. */
  @Test
  void aSiteThatWasCutOffTakesOverWhenTheOtherOneIsDestroyed() throws IOException {
    startTwoSites();
    try (AuditedTopic topic = AuditedTopic.start(cluster, "audited", (short) 4, PER_SECOND)) {
      cutOff(SOUTH);
      awaitMissingRack();

      NORTH.stream().map(cluster::node).forEach(RealNode::kill);
      long[] endsInNorth = endsIn(NORTH, topic);
      NORTH.stream().map(cluster::node).forEach(RealNode::loseDisk);
      cluster.network().heal();
      contact = SOUTH.get(0);
      awaitMissingRack();
      writeWithoutLostSite(topic, endsInNorth);

      requireTwoRacksAndAudit(topic);
    }
  }

  @Test
  void twoSitesThatReachOnlyTheTieBreakerLoseNothing() {
    startTwoSites();
    try (AuditedTopic topic = AuditedTopic.start(cluster, "audited", (short) 4, PER_SECOND)) {
      for (int north : NORTH) {
        SOUTH.forEach(south -> cluster.network().separate(Party.node(north), Party.node(south)));
      }
      awaitMissingRack();
      topic.awaitQuiet();

      cluster.restore();
      topic.awaitFlow();
      topic.audit();
    }
  }

  private void startTwoSites() {
    NodeOptions options = optionsOf("### Two sites and a tie-breaker");
    start(options, options.with("process.roles", "controller"));
  }

  private void start(NodeOptions options, NodeOptions third) {
    NORTH.forEach(id -> cluster.with(id, options.with("broker.rack", "north")));
    SOUTH.forEach(id -> cluster.with(id, options.with("broker.rack", "south")));
    cluster.with(THIRD, third).start(directory);
    follow("## 2. Require two racks");
  }

  /** The settings of a section, without those that say who and where a node is. */
  private NodeOptions optionsOf(String heading) {
    NodeOptions options = NodeOptions.defaults();
    for (String line : section(heading).lines().toList()) {
      if (line.matches("[a-z.]+(replication\\.factor|insync\\.replicas)=\\d")) {
        options = options.with(line.split("=", -1)[0], line.split("=", -1)[1]);
      }
    }
    return options;
  }

  /** The north if node 5 has the controller. */
  private List<Integer> siteOfController() {
    return SOUTH.contains(AuditedTopic.controllerOf(cluster)) ? SOUTH : NORTH;
  }

  /** The nodes of the site still reach each other. */
  private void cutOff(List<Integer> site) {
    contact = (site.equals(NORTH) ? SOUTH : NORTH).get(0);
    for (int id : site) {
      cluster.network().separate(Party.node(id), Party.CLIENTS);
      cluster.nodes().stream()
          .filter(other -> !site.contains(other.nodeId()))
          .forEach(other -> cluster.network().separate(Party.node(id), Party.node(other.nodeId())));
    }
  }

  private void awaitMissingRack() {
    Deadline.in(LIMIT)
        .await(
            "unreachable nodes are fenced, and all partitions have leaders but lack a rack",
            () -> {
              String health = run("ritsem health").out();
              return health.contains("in sync in fewer racks")
                  && !health.contains("without a leader")
                  && !health.contains("it does not respond");
            },
            cluster::logTails);
  }

  private long[] endsIn(List<Integer> site, AuditedTopic topic) throws IOException {
    return ReplicaFiles.furthestEnds(
        site.stream().map(cluster::node).toList(), topic.name(), AuditedTopic.PARTITIONS);
  }

  /**
   * A new leader may still acknowledge a retried batch, but only one that the lost site has too.
   */
  private void writeWithoutLostSite(AuditedTopic topic, long[] endsInLostSite) {
    topic.awaitQuiet();
    for (int partition = 0; partition < endsInLostSite.length; partition++) {
      assertThat(topic.load().newestOffset(partition))
          .as("the last acknowledged offset of partition %d, which both sites must have", partition)
          .isLessThan(endsInLostSite[partition]);
    }

    follow("### Write without the lost site");
    topic.awaitFlow();
  }

  private void requireTwoRacksAndAudit(AuditedTopic topic) {
    cluster.restore();
    follow("### Require two racks again");
    topic.awaitFlow();
    topic.audit();
  }

  private void follow(String heading) {
    GuideShell.commands(section(heading)).forEach(command -> run(command).mustSucceed());
  }

  private String section(String heading) {
    return guide.substring(guide.indexOf(heading + "\n")).split("\n#", -1)[0];
  }

  private Verdict run(String command) {
    return GuideShell.run(
        directory,
        "export RITSEM_BOOTSTRAP_SERVERS=%s; %s"
            .formatted(cluster.node(contact).bootstrap(), command));
  }
}
