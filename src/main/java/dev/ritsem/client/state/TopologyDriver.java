package dev.ritsem.client.state;

import akka.actor.ClassicActorSystemProvider;
import akka.stream.Attributes;
import akka.stream.Materializer;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.ApplicationTopics;
import dev.ritsem.client.internal.state.BatchRunner;
import dev.ritsem.client.internal.state.Blueprint;
import dev.ritsem.client.internal.state.ProcessedBatch;
import dev.ritsem.client.internal.state.RawRecord;
import dev.ritsem.client.internal.state.SchemaRetries;
import dev.ritsem.client.internal.state.SourcePart;
import dev.ritsem.client.internal.state.TaskBatch;
import dev.ritsem.client.internal.store.HeapStore;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.internal.store.StoreChanges;
import dev.ritsem.client.internal.time.Cut;
import dev.ritsem.client.internal.time.EventTime;
import dev.ritsem.wire.record.LogRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A test driver that runs an application as one task, without a node and with a manual clock, like
 * Kafka Streams' {@code TopologyTestDriver}. Its methods block. Not thread-safe.
 */
public final class TopologyDriver {
  private static final long TIMEOUT_SECONDS = 30;

  /** Ends an application that feeds its own input forever. */
  private static final int TRANSACTIONS_PER_COMMIT_MAX = 10_000;

  private final Blueprint blueprint;
  private final ApplicationTopics topics;
  private final Materializer materializer;
  private final EventTime time;
  private final Store store = new HeapStore();
  private final Map<String, Store> globalTables = new HashMap<>();
  private final Map<String, List<LogRecord>> logs = new HashMap<>();
  private long nowMs;

  /**
   * Builds an application.
   *
   * @param settings only the application id and the idle timeout matter here
   * @param now the initial time of the clock
   */
  public TopologyDriver(
      StateSettings settings,
      Consumer<Topology> application,
      Instant now,
      ClassicActorSystemProvider system) {
    this.blueprint = Topology.build(settings, application);
    this.topics = blueprint.topics();
    this.materializer = Materializer.matFromSystem(system);
    this.nowMs = now.toEpochMilli();
    this.time =
        new EventTime(
            topics.segments(),
            0,
            1,
            settings.get(StateKeys.IDLE_TIMEOUT_MS),
            Integer.MAX_VALUE,
            Map.of());
    topics.globalTables().forEach(topic -> globalTables.put(topic, new HeapStore()));
  }

  /** Adds a record to the next transaction. A null value is a tombstone. */
  @SuppressWarnings("NullAway") // A type parameter cannot say that it allows null.
  public <K, V> void send(Topic<K, V> topic, K key, @Nullable V value, long timestampMs) {
    send(topic, new Keyed<>(key, value, timestampMs));
  }

  /**
   * Adds a record to the next transaction. A global table is updated immediately.
   *
   * @throws IllegalArgumentException if the application does not read the topic
   */
  public <K, V> void send(Topic<K, V> topic, Keyed<K, V> record) {
    if (!topics.inputs().contains(topic.name()) && !globalTables.containsKey(topic.name())) {
      throw new IllegalArgumentException("The application does not read the topic " + topic.name());
    }
    append(withSchemas(() -> RawRecord.of(topic, record)));
  }

  /**
   * Processes the records that were sent, including those that pass a repartition step, as if no
   * input had any earlier ones. If a record fails, those before it take effect.
   *
   * @throws CompletionException if the graph fails or takes more than 30 seconds
   */
  public void commit() {
    for (int i = 0; i < TRANSACTIONS_PER_COMMIT_MAX; i++) {
      time.flush(nowMs);
      Cut cut = time.cut(Integer.MAX_VALUE, nowMs);
      if (!time.hasEffect(cut)) {
        return;
      }
      TaskBatch batch = new TaskBatch(0, 1, topic -> 1, cut, store);
      ProcessedBatch done =
          await(
              new BatchRunner(blueprint, globalTables, Attributes.none(), materializer).run(batch));
      store.apply(done.result().changes());
      done.complete(time, nowMs).forEach(this::append);
    }
    throw new IllegalStateException(
        "The application is still busy after %s transactions"
            .formatted(TRANSACTIONS_PER_COMMIT_MAX));
  }

  /**
   * Commits, then advances the clock without input. After the idle timeout, this closes windows and
   * fires timers.
   */
  public void advance(Duration duration) {
    StateArguments.checkDuration("time", duration, 0);
    commit();
    nowMs += duration.toMillis();
    topics.sources().forEach(topic -> time.onQuiet(topic, duration.toMillis(), true));
    commit();
  }

  /** Returns all records of a topic so far. */
  public <K, V> List<Keyed<K, V>> output(Topic<K, V> topic) {
    List<LogRecord> log = logs.getOrDefault(topic.name(), List.of());
    return withSchemas(
        () -> log.stream().map(record -> SourcePart.deserialize(topic, record)).toList());
  }

  /** Returns the committed state. */
  public QueryableState state() {
    return new QueryableState(
        blueprint,
        query -> CompletableFuture.completedFuture(query.answer(store, 0, 1)),
        Runnable::run);
  }

  private void append(RawRecord record) {
    List<LogRecord> log = logs.computeIfAbsent(record.topic(), any -> new ArrayList<>());
    LogRecord appended = record.at(log.size());
    log.add(appended);
    if (topics.inputs().contains(record.topic())) {
      withSchemas(() -> {
        time.add(record.topic(), appended, nowMs);
        return appended;
      });
    }
    Store table = globalTables.get(record.topic());
    if (table != null) {
      StoreChanges row = new StoreChanges();
      row.put(Objects.requireNonNull(record.key(), "A row of a table needs a key"), record.value());
      table.apply(row);
    }
  }

  private <T> T withSchemas(Supplier<T> call) {
    return await(
        SchemaRetries.of(
            () -> CompletableFuture.completedFuture(call.get()), materializer.executionContext()));
  }

  private static <T> T await(CompletionStage<T> result) {
    return result.toCompletableFuture().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
  }
}
