package dev.ritsem.tool.cli.topic;

import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.Plural;
import java.io.PrintWriter;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * The responses of several brokers to one command. A broker that stands still does not hide what
 * the others say: it is named, and the command ends with {@link ExitCode#FAILED}.
 */
public final class PartialResponses {
  /** How long the others may take once one broker has responded. */
  private static final long OTHERS_MS_MAX = 3_000;

  private static final String SILENT = "it does not respond (see 'ritsem health --checks')";

  private final ClusterSession session;
  private final PrintWriter err;

  /** The keys of responses that have not come, so that no later request waits for them again. */
  private final Set<Object> silent = new HashSet<>();

  /** Whether there is something to show. */
  private boolean begun;

  /** What is missing, as it was printed. */
  private final Set<String> missing = new HashSet<>();

  public PartialResponses(ClusterSession session, PrintWriter err) {
    this.session = session;
    this.err = err;
  }

  /**
   * Waits for the brokers.
   *
   * @param what is missing without a response, as in "the groups of node %s"
   * @param responses by the number of the node, or another key that stands in the text
   * @return those that have come
   * @throws RuntimeException the failure of one of them if there is nothing at all to show
   */
  public <K, T> Map<K, T> await(String what, Map<K, CompletionStage<T>> responses) {
    Map<K, CompletableFuture<T>> running = new TreeMap<>();
    responses.forEach((key, response) -> {
      if (!silent.contains(key)) {
        running.put(key, response.toCompletableFuture());
      }
    });
    session.awaitRetried(end(running.values()));
    Map<K, T> found = new TreeMap<>();
    running.forEach((key, response) -> {
      if (response.isDone() && !response.isCompletedExceptionally()) {
        found.put(key, response.join());
      }
    });
    if (!begun && found.isEmpty() && !running.isEmpty()) {
      session.awaitRetried(running.values().iterator().next());
    }
    begun = true;
    for (K key : new TreeSet<>(responses.keySet())) {
      CompletableFuture<T> response = running.get(key);
      if (response == null || !response.isDone()) {
        silent.add(key);
        lack(what.formatted(key), SILENT);
      } else if (response.isCompletedExceptionally()) {
        lack(what.formatted(key), reason(response));
      }
    }
    return found;
  }

  /** Completes when all have ended, or a while after the first success of the command. */
  private <T> CompletionStage<Void> end(Collection<CompletableFuture<T>> responses) {
    CompletableFuture<Void> first = new CompletableFuture<>();
    AtomicInteger left = new AtomicInteger(responses.size());
    for (CompletableFuture<T> response : responses) {
      Callbacks.onComplete(
          response,
          (value, failure) -> {
            if (left.decrementAndGet() == 0 || failure == null) {
              first.complete(null);
            }
          });
    }
    if (begun || responses.isEmpty()) {
      first.complete(null);
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new))
            .exceptionally(failure -> null);
    return first.thenCompose(
        any -> all.completeOnTimeout(null, OTHERS_MS_MAX, TimeUnit.MILLISECONDS));
  }

  private static String reason(CompletableFuture<?> failed) {
    return failed
        .handle((value, failure) -> String.valueOf(CompletionCause.of(failure).getMessage()))
        .join();
  }

  /** Names what is missing in the output. */
  public void lack(String what, String reason) {
    String line = "Could not list %s: %s".formatted(what, reason);
    if (missing.add(line)) {
      err.println(line);
      err.flush();
    }
  }

  /** {@link ExitCode#OK} if nothing is missing. */
  public int exitCode() {
    return missing.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }

  /**
   * Names the partitions of a coordinator's topic that have no leader: no broker lists what they
   * have.
   *
   * @param what they have
   * @return whether all have one
   */
  public boolean checkLeaders(String topic, String what) {
    try {
      List<TopicPartition> leaderless =
          session.request(admin -> admin.describeTopics(List.of(topic))).stream()
              .flatMap(described -> described.partitions().stream())
              .filter(partition -> TopicReport.leader(partition).isEmpty())
              .map(partition -> new TopicPartition(topic, partition.partition()))
              .toList();
      if (!leaderless.isEmpty()) {
        lack(
            what,
            "no leader for %s of %s (see 'ritsem health')"
                .formatted(Plural.of(leaderless.size(), "partition"), topic));
      }
      return leaderless.isEmpty();
    } catch (TopicAuthorizationException e) {
      // A user without the permission to see the topic.
      return true;
    }
  }

  /** Looks up an offset of partitions at their leaders; those without one are missing. */
  public Map<TopicPartition, Long> offsets(
      Collection<TopicDescription> topics, Predicate<TopicPartition> wanted, OffsetQuery query) {
    Map<Integer, Map<TopicPartition, OffsetQuery>> byLeader = new HashMap<>();
    for (TopicDescription topic : topics) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        TopicPartition id = new TopicPartition(topic.name(), partition.partition());
        if (wanted.test(id)) {
          TopicReport.leader(partition)
              .ifPresent(leader ->
                  byLeader.computeIfAbsent(leader.id(), any -> new HashMap<>()).put(id, query));
        }
      }
    }
    Map<Integer, CompletionStage<Map<TopicPartition, OffsetAndTimestamp>>> responses =
        new HashMap<>();
    byLeader.forEach(
        (leader, queries) -> responses.put(leader, session.admin().listOffsets(queries)));
    begun = true;
    Map<TopicPartition, Long> offsets = new HashMap<>();
    await("the offsets of partitions that node %s leads", responses)
        .values()
        .forEach(
            found -> found.forEach((partition, offset) -> offsets.put(partition, offset.offset())));
    return offsets;
  }
}
