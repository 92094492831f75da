package dev.ritsem.client.state;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import dev.ritsem.testing.Seeds;
import dev.ritsem.wire.routing.KeyPartitioner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;

/**
 * A random graph with random input, and its output according to a batch model. The graph has one or
 * two repartition steps, and windows, sessions, timers and joins with the guide's grace period. The
 * model knows neither batches nor tasks.
 */
final class RandomApplication {
  static final long GRACE_MS = 10_000;

  /** After this much event time without input, every window and timer of any graph is done. */
  static final long SETTLING_MS = 1_800_000;

  private static final Duration GRACE = Duration.ofMillis(GRACE_MS);
  private static final long MINUTE_MS = 60_000;
  private static final long GAP_MS = 30_000;

  /** Timestamps are multiples of it, and those of tables lie in between, so none are tied. */
  private static final long TICK_MS = 100;

  private static final long[] BACKLOGS_MS = {0, 5 * MINUTE_MS, 60 * MINUTE_MS, 1_440 * MINUTE_MS};
  private static final int KEYS_MAX = 8;

  final String id;
  final int partitions;
  final Topic<String, Long> out;
  final Topic<String, Long> late;
  private final Random random;
  private final long nowMs;
  private final long backlogMs;
  private final long liveMs;
  private final int keys;
  private final List<Kind> kinds = new ArrayList<>();
  private final List<Input> inputs = new ArrayList<>();
  private final List<Topic<String, Long>> topics = new ArrayList<>();
  private final Set<Long> usedTicks = new HashSet<>();
  private final List<Function<Topology, Flow<Keyed<String, Long>, Keyed<String, Long>, ?>>> flows =
      new ArrayList<>();

  /** The model's stream after the steps so far. */
  private List<Event> events;

  /** How far the stream time of the next step is behind the progress. */
  private long delayMs;

  private enum Kind {
    REPARTITION,
    FILTER,
    TUMBLING,
    HOPPING,
    SESSIONS,
    TIMER,
    TABLE_JOIN,
    STREAM_JOIN
  }

  /** A record, and when it reaches its partition. */
  record Input(Topic<String, Long> topic, int partition, Keyed<String, Long> record, long atMs) {}

  private record Event(String key, long value, long timeMs, long progressMs) {}

  /**
   * @param nowMs when the application starts; a multiple of a second
   * @param liveMs for how long input keeps arriving after that
   */
  RandomApplication(long seed, long nowMs, long liveMs) {
    this.id = "app" + seed;
    this.random = Seeds.random(Seeds.scramble(seed));
    this.nowMs = nowMs;
    this.liveMs = liveMs;
    this.backlogMs = BACKLOGS_MS[random.nextInt(liveMs > 0 ? 0 : 1, BACKLOGS_MS.length)];
    this.partitions = random.nextInt(2, 5);
    this.keys = random.nextInt(2, KEYS_MAX + 1);
    this.out = Topic.json(id + "-out", Long.class);
    this.late = Topic.json(id + "-late", Long.class);
    IntStream.range(0, random.nextInt(1, 3)).forEach(any -> kinds.add(Kind.REPARTITION));
    IntStream.range(0, random.nextInt(1, 4))
        .forEach(any -> kinds.add(Kind.values()[random.nextInt(1, Kind.values().length)]));
    Collections.shuffle(kinds, random);
    this.events = write(newTopic(), 0);
    kinds.forEach(this::add);
    inputs.sort(Comparator.comparingLong(Input::atMs));
  }

  private Topic<String, Long> newTopic() {
    topics.add(Topic.json(id + "-in" + topics.size(), Long.class));
    return topics.getLast();
  }

  /**
   * Few keys leave partitions uneven or empty, and some inputs end early. Timers and tables have no
   * grace period, so with them live records arrive without a delay.
   */
  private List<Event> write(Topic<String, Long> topic, long shiftMs) {
    boolean needsOrder = kinds.contains(Kind.TIMER) || kinds.contains(Kind.TABLE_JOIN);
    List<Input> written = new ArrayList<>();
    int backlog = backlogMs == 0 ? 0 : random.nextInt(20, 200);
    int live = liveMs == 0 || (backlog > 0 && random.nextInt(4) == 0) ? 0 : random.nextInt(5, 20);
    long burstMs = nowMs - backlogMs;
    for (int i = 0; i < backlog + live; i++) {
      if (i < backlog && random.nextInt(20) == 0) {
        burstMs = nowMs - random.nextLong(2 * MINUTE_MS, backlogMs);
      }
      long tick =
          (i < backlog ? burstMs + random.nextLong(MINUTE_MS) : nowMs + random.nextLong(liveMs))
              / TICK_MS;
      if (usedTicks.add(tick)) {
        long timeMs = tick * TICK_MS + shiftMs;
        long lagMs = i >= backlog && needsOrder ? 0 : random.nextLong(GRACE_MS);
        String key = "k" + Math.min(random.nextInt(keys), random.nextInt(keys));
        written.add(
            new Input(
                topic,
                KeyPartitioner.partitionOf(Utils.utf8(key), partitions),
                new Keyed<>(key, random.nextLong(1, 1_000), timeMs),
                timeMs + lagMs));
      }
    }
    written.sort(Comparator.comparingLong(Input::atMs));
    inputs.addAll(written);
    Map<Integer, Long> progress = new HashMap<>();
    List<Event> read = new ArrayList<>();
    for (Input input : written) {
      Keyed<String, Long> record = input.record();
      long progressMs = progress.merge(input.partition(), record.timestampMs(), Math::max);
      read.add(new Event(record.key(), record.value(), record.timestampMs(), progressMs));
    }
    return read;
  }

  private void add(Kind kind) {
    State<String, Long> state = State.json("s" + flows.size(), Long.class);
    switch (kind) {
      case REPARTITION -> repartition(state.name());
      case FILTER -> {
        flows.add(app -> Flow.<Keyed<String, Long>>create().filter(one -> one.value() % 3 != 0));
        events = events.stream().filter(one -> one.value % 3 != 0).toList();
      }
      case TUMBLING -> windows(state, MINUTE_MS);
      case HOPPING -> windows(state, MINUTE_MS / 2);
      case SESSIONS -> sessions(state);
      case TIMER -> timer(state);
      case TABLE_JOIN -> joinTable(state);
      case STREAM_JOIN -> joinStream(state.name());
    }
  }

  private void repartition(String name) {
    flows.add(app ->
        Flow.<Keyed<String, Long>>create()
            .map(one -> one.withKey("k" + one.value() % keys))
            .via(app.repartition(name, out.keys(), out.values())));
    events =
        events.stream()
            .map(one -> new Event("k" + one.value % keys, one.value, one.timeMs, one.progressMs))
            .toList();
  }

  private void windows(State<String, Long> state, long advanceMs) {
    var windows = TimeWindows.hopping(Duration.ofMinutes(1), Duration.ofMillis(advanceMs), GRACE);
    flows.add(app ->
        app.aggregateWindows(windows, sum(state), app.sink(late))
            .map(window -> window.mapValue(Windowed::result)));
    Map<Map.Entry<String, Long>, Long> sums = new HashMap<>();
    for (Event one : events) {
      long first = one.timeMs / advanceMs * advanceMs + advanceMs;
      for (long end = first; end <= one.timeMs + MINUTE_MS; end += advanceMs) {
        sums.merge(Map.entry(one.key, end), one.value, Long::sum);
      }
    }
    delayMs += GRACE_MS + 1;
    events = new ArrayList<>();
    sums.forEach((window, sum) -> events.add(result(window.getKey(), sum, window.getValue() - 1)));
  }

  private static Aggregation<String, Long, Long> sum(State<String, Long> state) {
    return Aggregation.of(state, () -> 0L, Long::sum);
  }

  /** Of a timer: it is emitted when the stream time of the next step reaches its timestamp. */
  private Event result(String key, long value, long timeMs) {
    return new Event(key, value, timeMs, timeMs + delayMs);
  }

  private void sessions(State<String, Long> state) {
    var windows = new SessionWindows(Duration.ofMillis(GAP_MS), GRACE);
    flows.add(app ->
        app.aggregateSessions(windows, sum(state), Long::sum, app.sink(late))
            .map(session -> session.mapValue(Windowed::result)));
    delayMs += GAP_MS + GRACE_MS + 1;
    events = runs(Event::timeMs, (lastMs, next) -> next.timeMs > lastMs + GAP_MS, 0);
  }

  /** Emits a key's sum when it has had no record for a while. */
  private void timer(State<String, Long> state) {
    State<String, long[]> sums = State.json(state.name(), long[].class);
    flows.add(app ->
        app.<String, Long, long[], Long>process(
            sums,
            (key, value) -> {
              long[] before = key.value().orElse(new long[2]);
              long lastMs = Math.max(before[1], key.timestampMs());
              key.update(new long[] {before[0] + value, lastMs});
              key.setTimer(lastMs + GAP_MS);
              return List.of();
            },
            key -> {
              long sum = key.value().orElseThrow()[0];
              key.delete();
              return List.of(sum);
            }));
    events =
        runs(
            Event::progressMs,
            (lastMs, next) -> next.progressMs - delayMs >= lastMs + GAP_MS,
            GAP_MS);
  }

  /** Sums up the events of each key until one begins a new run. */
  private List<Event> runs(
      ToLongFunction<Event> order, BiPredicate<Long, Event> beginsRun, long afterMs) {
    List<Event> results = new ArrayList<>();
    Map<String, Event> open = new HashMap<>();
    for (Event one : events.stream().sorted(Comparator.comparingLong(order)).toList()) {
      Event run = open.get(one.key);
      if (run != null && beginsRun.test(run.timeMs, one)) {
        results.add(open.remove(one.key));
      }
      open.merge(
          one.key,
          one,
          (a, b) -> new Event(a.key, a.value + b.value, Math.max(a.timeMs, b.timeMs), 0));
    }
    results.addAll(open.values());
    return results.stream().map(run -> result(run.key, run.value, run.timeMs + afterMs)).toList();
  }

  private void joinTable(State<String, Long> state) {
    Topic<String, Long> table = newTopic();
    flows.add(app -> app.joinTable(state, source(app, table), (one, row) -> one + row.orElse(0L)));
    List<Event> rows = write(table, TICK_MS / 2);
    List<Event> joined = new ArrayList<>();
    for (Event one : events) {
      long row =
          rows.stream()
              .filter(other -> other.key.equals(one.key) && other.progressMs <= one.progressMs)
              .reduce((earlier, later) -> later)
              .map(Event::value)
              .orElse(0L);
      joined.add(new Event(one.key, one.value + row, one.timeMs, one.progressMs));
    }
    events = joined;
  }

  private void joinStream(String name) {
    Topic<String, Long> right = newTopic();
    flows.add(app ->
        app.joinStream(
                JoinState.json(name, Long.class, Long.class),
                source(app, right),
                new JoinWindow(Duration.ofMillis(GRACE_MS), GRACE),
                app.sink(late).contramap(one -> one.withValue(0L)))
            .map(
                one -> one.mapValue(both -> both.left().orElse(0L) + 7 * both.right().orElse(0L))));
    List<Event> leftEvents = events;
    List<Event> rightEvents = write(right, 0);
    delayMs += 2 * GRACE_MS + 1;
    events = new ArrayList<>();
    for (Event left : leftEvents) {
      for (Event other : partners(left, rightEvents)) {
        events.add(
            new Event(
                left.key,
                left.value + 7 * other.value,
                Math.max(left.timeMs, other.timeMs),
                Math.max(left.progressMs, other.progressMs)));
      }
      if (partners(left, rightEvents).isEmpty()) {
        events.add(result(left.key, left.value, left.timeMs));
      }
    }
    rightEvents.stream()
        .filter(one -> partners(one, leftEvents).isEmpty())
        .forEach(one -> events.add(result(one.key, 7 * one.value, one.timeMs)));
  }

  private static List<Event> partners(Event one, List<Event> others) {
    return others.stream()
        .filter(
            other -> other.key.equals(one.key) && Math.abs(other.timeMs - one.timeMs) <= GRACE_MS)
        .toList();
  }

  /** A record with the value 0 only advances time. */
  private static Source<Keyed<String, Long>, NotUsed> source(
      Topology app, Topic<String, Long> topic) {
    return app.source(topic).filter(one -> one.value() != 0);
  }

  void define(Topology app) {
    Source<Keyed<String, Long>, NotUsed> stream = source(app, topics.get(0));
    for (var flow : flows) {
      stream = stream.via(flow.apply(app));
    }
    app.add(stream.to(app.sink(out)));
  }

  List<Topic<String, Long>> sources() {
    return topics;
  }

  /** In the order of their arrival. */
  List<Input> inputs() {
    return inputs;
  }

  List<Keyed<String, Long>> expected() {
    return events.stream().map(one -> new Keyed<>(one.key, one.value, one.timeMs)).toList();
  }

  @Override
  public String toString() {
    return "%s on %s partitions with %s keys and %s ms of backlog"
        .formatted(kinds, partitions, keys, backlogMs);
  }
}
