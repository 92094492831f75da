package dev.ritsem.tool.cli.transaction;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.Columns;
import dev.ritsem.tool.cli.topic.PartialResponses;
import dev.ritsem.tool.cli.topic.TopicReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Finds hanging transactions (KIP-664): open in a partition for longer than allowed, and unknown to
 * their coordinator, so that they never end.
 */
@Command(
    name = "find-hanging",
    description =
        "Find transactions that are open in a partition but unknown to their coordinator.")
final class HangingTransactionsCommand extends TransactionsSubcommand {
  @Option(
      names = "--broker-id",
      paramLabel = "ID",
      description = "Search the partitions of this broker.")
  private @Nullable Integer brokerId;

  @Option(
      names = "--max-transaction-timeout",
      paramLabel = "MINUTES",
      description = "Show only transactions open for longer than this (default: 15).")
  private int maxTimeoutMinutes = 15;

  @Option(names = "--topic", paramLabel = "NAME", description = "Search this topic.")
  private @Nullable String topic;

  @Option(
      names = "--partition",
      paramLabel = "P",
      description = "Search this partition of the topic.")
  private @Nullable Integer partition;

  /** A transaction that a partition has open. */
  private record Open(TopicPartition partition, ProducerState producer, long openMs) {}

  private static final Columns<Open> COLUMNS =
      new Columns<Open>()
          .with("Topic", "topic", one -> one.partition().topic())
          .with("Partition", "partition", one -> one.partition().partition())
          .with("ProducerId", "producerId", one -> one.producer().producerId())
          .with("ProducerEpoch", "producerEpoch", one -> one.producer().producerEpoch())
          .with(
              "CoordinatorEpoch",
              "coordinatorEpoch",
              one -> one.producer().coordinatorEpoch().orElse(-1))
          .with(
              "StartOffset",
              "startOffset",
              one -> one.producer().currentTransactionStartOffset().orElse(-1))
          .with("LastTimestamp", "lastTimestamp", one -> one.producer().lastTimestamp())
          .with("Duration(min)", "durationMs", one -> Duration.ofMillis(one.openMs()));

  @Override
  int run(ClusterSession session) {
    if (topic == null && brokerId == null) {
      throw new ToolException(ExitCode.USAGE, "--topic or --broker-id is required");
    }
    if (partition != null && topic == null) {
      throw new ToolException(ExitCode.USAGE, "--partition requires --topic");
    }
    PartialResponses responses = new PartialResponses(session, err());
    List<Open> hanging = hanging(session, responses, open(session, responses));
    COLUMNS.print(hanging, output(), out());
    return responses.exitCode();
  }

  /** Asks each node for one partition at a time. */
  private List<Open> open(ClusterSession session, PartialResponses responses) {
    OptionalInt broker = brokerId == null ? OptionalInt.empty() : OptionalInt.of(brokerId);
    Map<Integer, Deque<TopicPartition>> searched = searched(session, responses);
    List<Open> open = new ArrayList<>();
    while (!searched.isEmpty()) {
      Map<Integer, CompletionStage<List<Open>>> requests = new HashMap<>();
      searched.forEach((node, partitions) -> {
        TopicPartition next = partitions.remove();
        requests.put(
            node,
            session
                .admin()
                .describeProducers(next, broker)
                .thenApply(producers -> open(next, producers)));
      });
      Map<Integer, List<Open>> found =
          responses.await("the producers of partitions of node %s", requests);
      found.values().forEach(open::addAll);
      searched.keySet().retainAll(found.keySet());
      searched.values().removeIf(Deque::isEmpty);
    }
    return open;
  }

  private List<Open> open(TopicPartition partition, List<ProducerState> producers) {
    long nowMs = SystemClock.INSTANCE.nowMs();
    return producers.stream()
        .filter(producer -> producer.currentTransactionStartOffset().isPresent())
        .map(producer -> new Open(partition, producer, nowMs - producer.lastTimestamp()))
        .filter(one -> one.openMs() > TimeUnit.MINUTES.toMillis(maxTimeoutMinutes))
        .toList();
  }

  /** The partitions by the node that is asked for them. */
  private Map<Integer, Deque<TopicPartition>> searched(
      ClusterSession session, PartialResponses responses) {
    Collection<String> topics =
        topic != null
            ? List.of(topic)
            : session.request(admin -> admin.listTopics()).stream()
                .map(TopicListing::name)
                .sorted()
                .toList();
    Map<Integer, Deque<TopicPartition>> searched = new HashMap<>();
    for (String name : topics) {
      List<TopicPartitionInfo> partitions =
          session.request(admin -> admin.describeTopic(name)).partitions();
      if (partition != null && partition >= partitions.size()) {
        throw new ToolException(
            ExitCode.FAILED, "topic '%s' has no partition %s".formatted(name, partition));
      }
      for (TopicPartitionInfo one : partitions) {
        if (isSearched(one)) {
          TopicPartition id = new TopicPartition(name, one.partition());
          Integer node =
              brokerId != null ? brokerId : TopicReport.leader(one).map(Node::id).orElse(null);
          if (node == null) {
            responses.lack("the producers of " + id, "it has no leader");
          } else {
            searched.computeIfAbsent(node, any -> new ArrayDeque<>()).add(id);
          }
        }
      }
    }
    return searched;
  }

  private boolean isSearched(TopicPartitionInfo one) {
    return partition != null
        ? partition == one.partition()
        : brokerId == null || one.replicas().stream().anyMatch(node -> node.id() == brokerId);
  }

  /**
   * Selects transactions that are unknown to their coordinator, at least in this partition. One
   * whose coordinator does not respond may be in order.
   */
  private static List<Open> hanging(
      ClusterSession session, PartialResponses responses, List<Open> open) {
    if (open.isEmpty()) {
      return open;
    }
    Set<Long> producerIds =
        open.stream().map(found -> found.producer().producerId()).collect(Collectors.toSet());
    Map<Integer, CompletionStage<List<TransactionListing>>> coordinators =
        session.request(admin ->
            admin.listTransactionsByBroker(
                new ListTransactionsOptions().filterProducerIds(producerIds)));
    Map<Integer, List<TransactionListing>> listed =
        responses.await(TransactionListCommand.LISTED, coordinators);
    boolean all =
        responses.checkLeaders(SystemTopics.TRANSACTION_STATE, TransactionListCommand.SOME)
            && listed.size() == coordinators.size();
    Map<Long, String> transactionalIds = new HashMap<>();
    listed
        .values()
        .forEach(own ->
            own.forEach(one -> transactionalIds.put(one.producerId(), one.transactionalId())));
    Map<String, Set<TopicPartition>> known = new HashMap<>();
    transactionalIds.values().forEach(id -> known.put(id, partitions(session, id)));
    return open.stream()
        .filter(found -> {
          String id = transactionalIds.get(found.producer().producerId());
          return id == null ? all : !known.getOrDefault(id, Set.of()).contains(found.partition());
        })
        .toList();
  }

  private static Set<TopicPartition> partitions(ClusterSession session, String transactionalId) {
    try {
      TransactionDescription description =
          session.request(admin -> admin.describeTransaction(transactionalId));
      return description.topicPartitions();
    } catch (TransactionalIdNotFoundException e) {
      // It has expired since it was listed.
      return Set.of();
    }
  }
}
