package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.TopicMetadata;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.FetchedRecords;
import dev.ritsem.client.internal.consumer.PartitionAssignment;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.producer.ProducerCore;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.StateQuery;
import dev.ritsem.wire.record.LogRecord;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes queries to the owners of their keys through a topic, so instances need no ports of their
 * own. An instance reads questions in the partitions of its running tasks, and answers in one
 * partition that it picks at random. A question is repeated until it is answered, which covers lost
 * messages and moving tasks. Keys of local tasks skip the topic.
 *
 * <p>A question has the record key {@code id:replyPartition:state} and the rest of the query as its
 * value. An answer has the record key {@code id}.
 */
final class QueryCore extends CompositeCore {
  private static final Logger LOG = LoggerFactory.getLogger(QueryCore.class);
  private static final Pattern QUESTION =
      Pattern.compile("([\\w-]{1,50}):(\\d{1,9}):([\\w.-]{1,100})");
  private static final int PENDING_MAX = 10_000;
  private static final int LOOKUPS_MAX = 32;
  private static final long REPEAT_MS = 500;
  private static final long RESTART_MS = 5_000;

  private final CoreFactory cores;
  private final String topic;
  private final String instanceId;
  private final int seed;
  private final Map<Integer, LocalTask> running = new HashMap<>();
  private final Map<String, Pending> pending = new HashMap<>();

  /** May contain queries that have been answered. */
  private final Queue<Attempt> attempts =
      new PriorityQueue<>(Comparator.comparingLong(Attempt::atMs));

  private FetchCore fetch;
  private ProducerCore producer;
  private long startedMs;
  private long queries;
  private int lookups;

  /** A running task. */
  interface LocalTask {
    /**
     * The callback runs exactly once, on this core's thread. It gets no answer if the task has
     * stopped.
     */
    void ask(StateQuery query, Consumer<Optional<byte[]>> answer);
  }

  private record Pending(StateQuery query, CompletableFuture<byte[]> answer, long deadlineMs) {}

  private record Attempt(String id, long atMs) {}

  QueryCore(CoreFactory cores, String instanceId, long nowMs) {
    this.cores = cores;
    this.topic = cores.topics().queries();
    this.instanceId = instanceId;
    this.seed = cores.random().nextInt(Integer.MAX_VALUE);
    start(nowMs);
  }

  private void start(long nowMs) {
    startedMs = nowMs;
    fetch = cores.fetcher(Set.of(), Optional.of(Position.latest()), nowMs);
    producer = cores.producer(nowMs);
    fetch.metadata().want(topic);
    producer.metadata().want(topic);
  }

  void serve(int partition, LocalTask task) {
    running.put(partition, task);
  }

  void stopServing(int partition) {
    running.remove(partition);
  }

  CompletionStage<byte[]> ask(StateQuery query, long nowMs) {
    if (pending.size() >= PENDING_MAX) {
      return CompletableFuture.failedFuture(
          new RejectedExecutionException("%s queries are already waiting".formatted(PENDING_MAX)));
    }
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    String id = instanceId + "-" + queries++;
    pending.put(
        id, new Pending(query, answer, nowMs + cores.config().get(StateKeys.QUERY_TIMEOUT_MS)));
    attempts.add(new Attempt(id, nowMs));
    return answer;
  }

  void failAll(RuntimeException cause) {
    pending.values().forEach(query -> query.answer().completeExceptionally(cause));
    pending.clear();
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    restartAfterFailure(nowMs);
    if (partitions() > 0) {
      subscribe();
      receive(nowMs);
    }
    while (!attempts.isEmpty() && attempts.element().atMs() <= nowMs) {
      attempt(attempts.remove().id(), nowMs);
    }
    poll.accept(fetch);
    poll.accept(producer);
    wakeAt(attempts.isEmpty() ? nowMs + RESTART_MS : attempts.element().atMs());
  }

  /** A problem with queries must not stop the processing of records. */
  private void restartAfterFailure(long nowMs) {
    RuntimeException failure = failure();
    if (failure != null && nowMs - startedMs >= RESTART_MS) {
      LOG.warn("Queries through {} failed, and will be retried: {}", topic, failure.toString());
      start(nowMs);
    }
  }

  private @Nullable RuntimeException failure() {
    return fetch.failure() != null ? fetch.failure() : producer.failure();
  }

  /** Returns 0 while the topic is unknown. */
  private int partitions() {
    TopicMetadata known = fetch.metadata().current().usable(topic);
    return known == null ? 0 : known.partitions().size();
  }

  private int replyPartition() {
    return seed % partitions();
  }

  private void subscribe() {
    Set<Integer> missing = new HashSet<>(running.keySet());
    missing.add(replyPartition());
    for (PartitionAssignment reader : List.copyOf(fetch.assignments())) {
      if (!missing.remove(reader.partition().partition())) {
        fetch.unassign(reader.partition());
      }
    }
    missing.forEach(
        partition -> fetch.assign(new TopicPartition(topic, partition), Position.latest()));
  }

  private void attempt(String id, long nowMs) {
    Pending waiting = pending.get(id);
    if (waiting == null) {
      return;
    }
    StateQuery query = waiting.query();
    if (nowMs >= waiting.deadlineMs()) {
      pending.remove(id);
      waiting
          .answer()
          .completeExceptionally(
              new TimeoutException(
                  "No instance answered a query of the state '%s' within %s. A task may be restoring or unassigned."
                      .formatted(query.state(), StateKeys.QUERY_TIMEOUT_MS.name()),
                  failure()));
      return;
    }
    attempts.add(new Attempt(id, Math.min(nowMs + REPEAT_MS, waiting.deadlineMs())));
    if (partitions() > 0) {
      int partition = query.task() % partitions();
      LocalTask local = running.get(partition);
      if (local == null) {
        send(partition, id + ":" + replyPartition() + ":" + query.state(), query.toBytes(), nowMs);
      } else {
        local.ask(query, answer -> answer.ifPresent(bytes -> onAnswer(id, bytes)));
      }
    }
  }

  private void receive(long nowMs) {
    for (FetchedRecords records = fetch.ready();
        records != null && lookups < LOOKUPS_MAX && producer.hasRoom();
        records = fetch.ready()) {
      LogRecord record = records.next();
      if (record == null) {
        fetch.onConsumed(records);
      } else if (record.key() != null && record.value() != null) {
        onMessage(
            records.partition().partition(),
            Utils.utf8(record.key()),
            Utils.toArray(record.value()),
            nowMs);
      }
    }
  }

  private void onMessage(int partition, String key, byte[] value, long nowMs) {
    Matcher question = QUESTION.matcher(key);
    LocalTask local = running.get(partition);
    if (!question.matches()) {
      onAnswer(key, value);
      return;
    }
    Optional<StateQuery> query = StateQuery.read(question.group(3), value);
    if (local != null && query.isPresent()) {
      lookups++;
      local.ask(
          query.get(),
          answer -> {
            lookups--;
            answer.ifPresent(bytes ->
                send(Integer.parseInt(question.group(2)), question.group(1), bytes, nowMs));
          });
    }
  }

  private void onAnswer(String id, byte[] answer) {
    Pending waiting = pending.remove(id);
    if (waiting != null) {
      waiting.answer().complete(answer);
    }
  }

  /** A message that cannot be sent now is dropped, because its question will be repeated. */
  private void send(int partition, String key, byte[] value, long nowMs) {
    try {
      if (producer.hasRoom()) {
        producer.append(topic, partition, nowMs, Utils.utf8(key), value, List.of(), nowMs);
      }
    } catch (ApiException e) {
      LOG.warn("Cannot write a query or an answer to {}: {}", topic, e.toString());
    }
  }
}
