package dev.ritsem.client.state;

import akka.actor.ActorSystem;
import akka.stream.Attributes;
import akka.stream.Materializer;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.internal.state.BatchRunner;
import dev.ritsem.client.internal.state.Blueprint;
import dev.ritsem.client.internal.state.ProcessedBatch;
import dev.ritsem.client.internal.state.RawRecord;
import dev.ritsem.client.internal.state.SourcePart;
import dev.ritsem.client.internal.state.TaskBatch;
import dev.ritsem.client.internal.store.HeapStore;
import dev.ritsem.client.internal.store.Store;
import dev.ritsem.client.internal.time.Cut;
import dev.ritsem.client.internal.time.EventTime;
import dev.ritsem.client.state.RandomApplication.Input;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of an application over topics in memory, in simulated time. They run at uneven speeds,
 * read their inputs in pieces, lose transactions, and are down for a while.
 */
final class SimulatedTasks {
  private static final int STEP_MS_MAX = 500;
  private static final int DOWN_MS_MAX = 90_000;

  private final Blueprint blueprint;
  private final BatchRunner runner;
  private final StateSettings settings;
  private final Random random;
  private final List<Task> tasks;
  private final Map<TopicPartition, List<LogRecord>> logs = new HashMap<>();
  private long nowMs;
  private boolean hasFaults = true;
  private int heldMax;

  private final class Task {
    private final int number;
    private final Store store = new HeapStore();

    /** In percent of the steps. */
    private final int speed = random.nextBoolean() ? 100 : random.nextInt(10, 100);

    private final Map<String, Integer> fetched = new HashMap<>();
    private final Map<String, Integer> committed = new HashMap<>();
    private Map<String, ByteBuffer> saved = Map.of();
    private @Nullable EventTime time;
    private long downUntilMs = nowMs + (random.nextBoolean() ? 0 : random.nextInt(DOWN_MS_MAX));

    Task(int number) {
      this.number = number;
    }

    void step(long stepMs) {
      if (hasFaults && (nowMs < downUntilMs || random.nextInt(100) >= speed)) {
        return;
      }
      EventTime running = time == null ? restore() : time;
      blueprint.topics().inputs().forEach(topic -> fetch(running, topic, stepMs));
      Cut cut = running.cut(random.nextBoolean() ? 500 : random.nextInt(1, 30), nowMs);
      running.waits().forEach(wait -> heldMax = Math.max(heldMax, wait.records()));
      if (running.hasEffect(cut)) {
        TaskBatch batch = new TaskBatch(number, tasks.size(), topic -> tasks.size(), cut, store);
        commit(running, StateTestApplication.get(runner.run(batch)));
      }
    }

    private EventTime restore() {
      fetched.clear();
      fetched.putAll(committed);
      time =
          new EventTime(
              blueprint.topics().segments(),
              number,
              tasks.size(),
              settings.get(StateKeys.IDLE_TIMEOUT_MS),
              settings.get(StateKeys.BATCH_MAX_BYTES),
              saved);
      return time;
    }

    private void fetch(EventTime running, String topic, long stepMs) {
      List<LogRecord> log = log(topic, number);
      int from = fetched.getOrDefault(topic, 0);
      int to = Math.min(log.size(), from + (random.nextInt(4) > 0 ? 10_000 : random.nextInt(20)));
      int next = from;
      while (next < to && running.room(topic) > 0) {
        running.add(topic, log.get(next++), nowMs);
      }
      fetched.put(topic, next);
      boolean isQuiet = from == log.size();
      running.onQuiet(topic, isQuiet ? stepMs : 0, isQuiet);
    }

    private void commit(EventTime running, ProcessedBatch done) {
      List<RawRecord> output = done.complete(running, nowMs);
      boolean dies = hasFaults && random.nextInt(40) == 0;
      if (!dies || random.nextBoolean()) {
        output.forEach(SimulatedTasks.this::append);
        store.apply(done.result().changes());
        saved = running.save();
        fetched.forEach((topic, next) ->
            committed.put(topic, (int) running.firstHeldOffset(topic).orElse(next)));
      }
      if (dies) {
        time = null;
        downUntilMs = nowMs + random.nextInt(random.nextBoolean() ? 2_000 : DOWN_MS_MAX);
      }
    }
  }

  SimulatedTasks(
      StateSettings settings,
      Consumer<Topology> application,
      int partitions,
      long seed,
      long nowMs,
      ActorSystem system) {
    this.settings = settings;
    this.blueprint = Topology.build(settings, application);
    this.runner =
        new BatchRunner(blueprint, Map.of(), Attributes.none(), Materializer.matFromSystem(system));
    this.random = Seeds.random(seed);
    this.nowMs = nowMs;
    this.tasks = IntStream.range(0, partitions).mapToObj(Task::new).toList();
  }

  /** Writes each input at its time, and then lets time pass without faults. */
  void run(List<Input> inputs, long faultsMs, long settlingMs) {
    Queue<Input> unsent = new ArrayDeque<>(inputs);
    for (long endMs = nowMs + faultsMs; nowMs < endMs || !unsent.isEmpty(); ) {
      long stepMs = random.nextInt(1, STEP_MS_MAX);
      nowMs += stepMs;
      while (!unsent.isEmpty() && unsent.element().atMs() <= nowMs) {
        Input input = unsent.remove();
        List<LogRecord> log = log(input.topic().name(), input.partition());
        log.add(RawRecord.of(input.topic(), input.record()).at(log.size()));
      }
      tasks.forEach(task -> task.step(stepMs));
    }
    hasFaults = false;
    for (long endMs = nowMs + settlingMs; nowMs < endMs; nowMs += 10 * STEP_MS_MAX) {
      tasks.forEach(task -> task.step(10 * STEP_MS_MAX));
    }
  }

  private List<LogRecord> log(String topic, int partition) {
    return logs.computeIfAbsent(new TopicPartition(topic, partition), any -> new ArrayList<>());
  }

  private void append(RawRecord record) {
    List<LogRecord> log = log(record.topic(), Objects.requireNonNullElse(record.partition(), 0));
    log.add(record.at(log.size()));
  }

  <K, V> List<Keyed<K, V>> output(Topic<K, V> topic) {
    return log(topic.name(), 0).stream().map(one -> SourcePart.deserialize(topic, one)).toList();
  }

  /** The most records that have waited in one segment of one task. */
  int heldMax() {
    return heldMax;
  }
}
