package dev.ritsem.client.state;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.testkit.javadsl.TestKit;
import dev.ritsem.client.state.RandomApplication.Input;
import dev.ritsem.testing.Seeds;
import java.time.Instant;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With the default settings, the output of random graphs equals a batch model and no record is
 * late, whatever the backlog, the speed of the tasks and their failures.
 */
class WatermarkSimulationTest {
  private static final ActorSystem SYSTEM = ActorSystem.create();
  private static final long NOW_MS = Instant.parse("2026-01-01T12:00:00Z").toEpochMilli();
  private static final long LIVE_MS = 90_000;

  @AfterAll
  static void stop() {
    TestKit.shutdownActorSystem(SYSTEM);
  }

  @Test
  @Tag("pre-merge")
  void theOutputEqualsTheModel() {
    run(Integer.getInteger("ritsem.simulation.seeds", 6));
  }

  @Test
  @Tag("nightly")
  @Timeout(1_800)
  void theOutputEqualsTheModelForManySeeds() {
    run(500);
  }

  private void run(int seeds) {
    Seeds.forEach(
        getClass(),
        seeds,
        seed -> {
          RandomApplication app = new RandomApplication(seed, NOW_MS, LIVE_MS);
          SimulatedTasks tasks =
              new SimulatedTasks(
                  StateSettings.create(app.id), app::define, app.partitions, seed, NOW_MS, SYSTEM);

          tasks.run(app.inputs(), 2 * LIVE_MS, RandomApplication.SETTLING_MS);

          assertThat(tasks.output(app.late)).as("late records of %s", app).isEmpty();
          assertThat(tasks.output(app.out))
              .as("%s", app)
              .containsExactlyInAnyOrderElementsOf(app.expected());
        });
  }

  /** Also if all records have one timestamp, so that only the order of the tasks decides. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @Tag("pre-merge")
  void fastTasksWaitInsteadOfFillingTheHeap(int msPerRecord) {
    int records = 6_000;
    Topic<String, Long> in = Topic.json("in", Long.class);
    Topic<String, Long> out = Topic.json("out", Long.class);
    SimulatedTasks tasks =
        new SimulatedTasks(
            StateSettings.create("app").withProperty("batch.max.bytes", "10000"),
            app ->
                app.add(
                    app.source(in)
                        .via(app.repartition("one", in.keys(), in.values()))
                        .via(app.repartition("two", in.keys(), in.values()))
                        .to(app.sink(out))),
            3,
            1,
            NOW_MS,
            SYSTEM);

    tasks.run(
        LongStream.range(0, records)
            .mapToObj(i -> new Input(in, (int) i % 3, new Keyed<>("k" + i, i, i * msPerRecord), 0))
            .toList(),
        LIVE_MS,
        RandomApplication.SETTLING_MS);

    assertThat(tasks.output(out)).extracting(Keyed::value).hasSize(records).doesNotHaveDuplicates();
    assertThat(tasks.heldMax()).isBetween(1, msPerRecord == 0 ? 700 : 300);
  }
}
