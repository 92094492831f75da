package dev.ritsem.bench;

import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.bench.JournalEntity.Writes;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/**
 * The throughput and recovery time of the journal that Akka's configuration selects: {@code
 * [key=value …]}.
 */
public final class JournalBench {
  private static final int LIMIT_S = 600;
  private static final int PROBE_EVENTS = 10;

  /** The number of entities at a time in the steps that are not measured. */
  private static final int PARALLELISM = 200;

  /** Replaying all entities would take longer than the measurement. */
  private static final int VERIFIED_ENTITIES = 20;

  private final ActorSystem system = ActorSystem.create("journal");

  private JournalBench() {}

  public static void main(String[] arguments) {
    boolean done = false;
    try {
      done = new JournalBench().measure(new Parameters(arguments, 0));
    } catch (Exception e) {
      e.printStackTrace();
    }
    System.exit(done ? 0 : 1);
  }

  private boolean measure(Parameters parameters) throws Exception {
    int entities = parameters.number("entities", 1000);
    int warmup = parameters.number("warmup", 40);
    int duration = parameters.number("duration", 10);
    int events = parameters.number("events", 10_000_000);
    int entityEvents = parameters.number("entity_events", 100);
    int probes = parameters.number("probes", 200);
    parameters.refuseUnused();
    fill("first", 1, 1, 1); // Starts the plugin.
    return Bench.report(
            "persist", parameters, figures -> persist(entities, warmup, duration, figures))
        && (events == 0
            || Bench.report(
                "recover", parameters, figures -> recover(events, entityEvents, probes, figures)));
  }

  /**
   * Each entity persists one event at a time. Afterwards a sample must recover exactly what was
   * acknowledged.
   */
  private void persist(int entities, int warmup, int duration, Measurement measurement)
      throws Exception {
    LongAdder commands = new LongAdder();
    AtomicBoolean running = new AtomicBoolean(true);
    Writes writes =
        new Writes(
            1,
            count -> {
              commands.increment();
              return running.get();
            });
    CompletionStage<List<Long>> written = runAll("writer", entities, entities, writes);
    // The same entities run on, because starting others would discard compiled code.
    TimeUnit.SECONDS.sleep(warmup);
    var window = new MeasuredProcess.ApplicationWindow(ProcessHandle.current());
    long before = commands.sum();
    TimeUnit.SECONDS.sleep(duration);
    double events = commands.sum() - before;
    double wall = window.close(measurement);
    running.set(false);
    int sample = Math.min(entities, VERIFIED_ENTITIES);
    verify(
        await(written).subList(0, sample),
        await(runAll("writer", sample, PARALLELISM, Writes.NONE)));
    measurement.put("events_per_s", events / wall);
    measurement.put("cpu_us_per_event", measurement.get("total_cpu_s") * 1e6 / events);
  }

  /**
   * The events of the probes are spread evenly over the journal. The first half of the probes is
   * the warm-up.
   */
  private void recover(int events, int entityEvents, int probes, Measurement measurement)
      throws Exception {
    int others = Math.max(1, events / PROBE_EVENTS / entityEvents);
    long fillStart = System.nanoTime();
    for (int pass = 1; pass <= PROBE_EVENTS; pass++) {
      fill("probe", 2 * probes, 1, pass);
      fill("other" + pass, others, entityEvents, entityEvents);
    }
    measurement.put("fill_s", (System.nanoTime() - fillStart) / 1e9);
    LatencyHistogram latencies = new LatencyHistogram();
    for (int probe = 0; probe < 2 * probes; probe++) {
      long start = System.nanoTime();
      long recovered = await(run("probe-" + probe, Writes.NONE));
      if (probe >= probes) {
        latencies.add((System.nanoTime() - start) / 1000);
      }
      verify(List.of((long) PROBE_EVENTS), List.of(recovered));
    }
    latencies.into(measurement, "recovery_");
  }

  /** Adds one batch to each entity, which must then have the given total. */
  private void fill(String name, int entities, int batch, long total) throws Exception {
    Writes once = new Writes(batch, count -> count == total - batch);
    verify(Collections.nCopies(entities, total), await(runAll(name, entities, PARALLELISM, once)));
  }

  private static void verify(List<Long> expected, List<Long> actual) {
    for (int i = 0; i < expected.size(); i++) {
      if (!expected.get(i).equals(actual.get(i))) {
        throw new IllegalStateException(
            "an entity has " + actual.get(i) + " events instead of " + expected.get(i));
      }
    }
  }

  private CompletionStage<List<Long>> runAll(
      String name, int entities, int parallelism, Writes writes) {
    return Source.range(0, entities - 1)
        .mapAsync(parallelism, index -> run(name + "-" + index, writes))
        .runWith(Sink.seq(), system);
  }

  private CompletionStage<Long> run(String id, Writes writes) {
    CompletableFuture<Long> events = new CompletableFuture<>();
    Adapter.spawnAnonymous(system, JournalEntity.create(id, writes, events));
    return events;
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT_S, TimeUnit.SECONDS);
  }
}
