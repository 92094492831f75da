package dev.ritsem.tool.cli;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.Link;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.node.process.PidFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What operators must be told when something is wrong, by situation and command. {@link
 * GroupCausesTest} has open transactions and share groups, {@link LostMajorityTest} a cluster that
 * serves nobody, {@link SilentNodeTest} lists, {@link ExpiredCertificateTest} and {@link
 * WrongClockTest} what their names say, and {@link SecureToolsTest} a user without permissions.
 */
@Tag("pre-merge")
@RitsemTest(
    nodes = 3,
    settings = {"log.dirs=a,b", "offsets.topic.num.partitions=1", "min.insync.replicas=2"})
@Timeout(240)
class BadSituationsTest {
  /** Never true while something is wrong. */
  private static final List<String> GREEN = List.of("HEALTHY", "up to date", "All 3 nodes are up");

  /**
   * A row of the table.
   *
   * @param command as it is typed
   * @param shown texts that must appear
   */
  private record Row(String command, List<String> shown) {
    Row(String command, String... shown) {
      this(command, List.of(shown));
    }
  }

  /**
   * Something that is wrong.
   *
   * @param topic of this situation, with three replicas
   * @param rows the first one shows that the cluster has noticed it
   */
  private record Situation(String topic, Consumer<RitsemCluster> begin, List<Row> rows) {
    @Override
    public String toString() {
      return topic;
    }
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @TempDir private Path data = Path.of("");

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  private static List<Situation> situations() {
    return List.of(
        new Situation(
            "dead-node",
            cluster -> cluster.killNode(1),
            List.of(
                new Row("health", "Node 1 is down"),
                new Row(
                    "health --local",
                    "Node 1: not running (it was killed)",
                    "start it again",
                    "is DEGRADED: Node 1 is down",
                    "Node 1 is down. Start the node"),
                new Row("health TOPIC-0", "node 1 is down"),
                new Row("can-restart 2", "no: "),
                new Row("voters", " down "),
                new Row(
                    "health --checks",
                    "node 1 does not respond",
                    "versions  the versions of nodes [1] are unknown"),
                new Row("top --count 1", "Could not list the clients of node 1"),
                new Row("topics --describe --topic TOPIC", "Isr: 2,3"),
                new Row("groups --describe --group readers", "readers"),
                new Row("tail TOPIC --since start", "written before"),
                new Row("drain 2", "Safe to restart? no: "))),
        new Situation(
            "full-disk",
            cluster -> cluster.disk(2).fill(),
            List.of(
                new Row("health", "A disk of node 2 is full", "2 disks are nearly full"),
                new Row("health --local", "2 disks are nearly full"),
                new Row("health --checks", "0 B free"),
                new Row("disks", "nearly full"),
                new Row("top --count 1", "A disk of node 2 is full"))),
        // The first one of the bootstrap servers: the commands go on with another.
        new Situation(
            "silent-node",
            cluster -> cluster.link(1, Link.Kind.CLIENTS).cut(),
            List.of(
                new Row("health", "the disks of node 1", ": it does not respond"),
                new Row("health --local", "Node 1: not responding", "'kill -CONT "),
                new Row(
                    "health TOPIC-0", "node 1  has not reported its replicas: it does not respond"),
                new Row("health --checks", "node 1 does not respond"),
                new Row("disks", "Node 1: it does not respond"),
                new Row("find silent", "topic silent-node", "Could not list the groups of node 1"),
                new Row("topics --list", "silent-node"),
                new Row(
                    "top --count 1", "Could not list the clients of node 1: it does not respond"),
                new Row("tail TOPIC --since start", "which leads silent-node-"))),
        new Situation(
            "offline-log-directory",
            cluster -> {
              cluster.disk(2).fail("b");
              // The node notices it when it writes there. An empty partition has no files.
              cluster.createTopic("on-failed-disk", 6, 3, Map.of());
              writeToAllPartitions(cluster, "on-failed-disk");
            },
            List.of(
                new Row("health", "1 log directory offline"),
                new Row("health --local", "1 log directory offline"),
                new Row("health --checks", "b on node 2 has failed"))));
  }

  private static void writeToAllPartitions(RitsemCluster cluster, String topic) {
    String records =
        IntStream.range(0, 100).mapToObj(key -> key + "\tvalue\n").collect(Collectors.joining());
    ToolRun.at(
        cluster.bootstrapServers(),
        records,
        "produce",
        "--topic",
        topic,
        "--property",
        "parse.key=true");
  }

  @ParameterizedTest
  @MethodSource("situations")
  void operatorsAreToldTheTruth(
      Situation situation, RitsemCluster cluster, @BootstrapServers String servers) {
    cluster.createTopic(situation.topic(), 6, 3, Map.of());
    ToolRun.at(servers, "written before\n", "produce", "--topic", situation.topic());
    run(
        servers,
        "consume --group readers --from-beginning --max-messages 1 --topic " + situation.topic());
    situation.begin().accept(cluster);
    Patience.await(
        () -> run(servers, "health").out().contains(situation.rows().get(0).shown().get(0)));
    PidFiles.write(data, cluster);
    // All at once, because each one waits for a node that is silent.
    Map<Row, CompletableFuture<ToolRun>> runs = new LinkedHashMap<>();
    for (Row row : situation.rows()) {
      String line = row.command().replace("TOPIC", situation.topic());
      runs.put(row, CompletableFuture.supplyAsync(() -> run(servers, line), threads));
    }
    SoftAssertions all = new SoftAssertions();
    runs.forEach((row, running) -> {
      ToolRun run = running.join();
      String told = run.out() + run.err();
      all.assertThat(told).as("%s: %s", situation, row.command()).contains(row.shown());
      all.assertThat(told).as("%s: %s", situation, row.command()).doesNotContain(GREEN);
    });
    all.assertAll();
  }

  private ToolRun run(String servers, String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    if (line.endsWith("--local")) {
      words.addAll(List.of("--data", data.toString()));
      return ToolRun.of(words.toArray(String[]::new));
    }
    // Options of the cluster stand before a subcommand.
    words.addAll(
        line.startsWith("transactions") ? 1 : words.size(),
        List.of("--bootstrap-server", servers, "--timeout", "12"));
    return ToolRun.of(words.toArray(String[]::new));
  }
}
