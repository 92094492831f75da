package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.Admin;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.Link;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.tool.cli.command.ExitCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What commands show of a cluster with a node that accepts connections and does not respond: all
 * that the others know, and what is missing.
 */
@Tag("pre-merge")
@RitsemTest(
    nodes = 3,
    settings = {"offsets.topic.num.partitions=6", "transaction.state.log.num.partitions=6"})
@Timeout(240)
class SilentNodeTest {
  private static final int SILENT = 1;
  private static final int NAMES = 24;
  private static final String TOPIC = "rides";
  private static final int PARTITIONS = 6;

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  @Test
  void theOthersAnswerForThemselves(RitsemCluster cluster, @BootstrapServers String servers) {
    cluster.createTopic(TOPIC, PARTITIONS, 3, Map.of());
    Map<String, Integer> groups = groups(cluster.admin());
    Map<String, Integer> ids = transactionalIds(cluster.admin());
    cluster.link(SILENT, Link.Kind.CLIENTS).cut();

    // All at once, because each one waits for the node.
    CompletableFuture<ToolRun> listing = run(servers, "groups --list");
    CompletableFuture<ToolRun> describing = run(servers, "groups --describe --all-groups");
    CompletableFuture<ToolRun> measuring =
        run(servers, "topics --describe --offsets --topic " + TOPIC);
    CompletableFuture<ToolRun> listingIds = run(servers, "transactions list");
    CompletableFuture<ToolRun> searching =
        run(servers, "transactions find-hanging --topic " + TOPIC);
    CompletableFuture<ToolRun> watching = run(servers, "top --count 1");

    ToolRun listed = listing.join();
    assertThat(listed.out().lines()).containsExactlyElementsOf(ofOthers(groups));
    assertIncomplete(listed, "the groups of node 1");
    ToolRun described = describing.join();
    assertThat(described.out()).contains(ofOthers(groups));
    assertIncomplete(
        described, "the groups of node 1", "the offsets of partitions that node 1 leads");
    ToolRun topics = measuring.join();
    assertThat(topics.out().lines().filter(line -> line.contains("EndOffset: 0")))
        .as("partitions of the others")
        .hasSizeBetween(1, PARTITIONS - 1);
    assertIncomplete(topics, "the offsets of partitions that node 1 leads");
    ToolRun transactions = listingIds.join();
    assertThat(transactions.out()).contains(ofOthers(ids));
    assertIncomplete(transactions, "the transactional ids of node 1");
    assertIncomplete(searching.join(), "the producers of partitions of node 1");
    assertThat(watching.join().out())
        .contains(
            "without a known rate: 1",
            "Could not list the groups of node 1",
            "Could not list the clients of node 1");
  }

  private static void assertIncomplete(ToolRun run, String... missing) {
    for (String what : missing) {
      assertThat(run.err()).contains("Could not list " + what + ": it does not respond");
    }
    assertThat(run.exitCode()).isEqualTo(ExitCode.FAILED);
  }

  private CompletableFuture<ToolRun> run(String servers, String line) {
    List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
    words.addAll(1, List.of("--bootstrap-server", servers));
    return CompletableFuture.supplyAsync(() -> ToolRun.of(words.toArray(String[]::new)), threads);
  }

  /** Names of what other nodes coordinate, in order. */
  private static List<String> ofOthers(Map<String, Integer> coordinators) {
    List<String> names =
        coordinators.entrySet().stream()
            .filter(one -> one.getValue() != SILENT)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    assertThat(names).hasSizeBetween(1, NAMES - 1);
    return names;
  }

  private static Map<String, Integer> groups(Admin admin) {
    List<String> names = names("group-");
    for (String name : names) {
      get(
          admin.alterConsumerGroupOffsets(
              name,
              Map.of(
                  new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0),
                  new TopicPartition(TOPIC, 1), new OffsetAndMetadata(0),
                  new TopicPartition(TOPIC, 2), new OffsetAndMetadata(0))));
    }
    Map<String, Integer> coordinators = new HashMap<>();
    get(admin.describeConsumerGroups(names))
        .forEach((name, group) -> coordinators.put(name, group.coordinator().id()));
    return coordinators;
  }

  private static Map<String, Integer> transactionalIds(Admin admin) {
    names("id-").forEach(name -> get(admin.terminateTransaction(name)));
    Map<String, Integer> coordinators = new HashMap<>();
    get(admin.listTransactions(new ListTransactionsOptions()))
        .forEach((node, listed) ->
            listed.stream()
                .map(TransactionListing::transactionalId)
                .forEach(name -> coordinators.put(name, node)));
    return coordinators;
  }

  private static List<String> names(String prefix) {
    return IntStream.range(0, NAMES).mapToObj(number -> prefix + number).toList();
  }

  private static <T> T get(CompletionStage<T> response) {
    return response.toCompletableFuture().join();
  }
}
