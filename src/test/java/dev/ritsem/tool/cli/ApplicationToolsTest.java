package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.ritsem.client.state.State;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.Topic;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code groups --watermarks} and {@code --reset-application}. */
@Tag("pre-merge")
@RitsemTest(
    settings = {
      "group.streams.initial.rebalance.delay.ms=0",
      "group.streams.assignment.interval.ms=0"
    })
class ApplicationToolsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Topic<String, Long> ORDERS =
      Topic.json("orders", Long.class).withEventTime(timeMs -> timeMs);
  private static final State<String, Long> COUNT = State.json("count", Long.class);

  @Test
  void theSlowestInputIsMarkedAndAResetStartsOver(RitsemCluster cluster) {
    cluster.createTopic(ORDERS.name(), 2, 1, Map.of());
    cluster.createTopic("shop-other-keys-repartition", 1, 1, Map.of());
    String servers = cluster.bootstrapServers();
    ToolRun.at(
        servers,
        "a\t1000\nd\t9000\n",
        "produce",
        "--topic",
        "orders",
        "--property",
        "parse.key=true");
    StatefulApplication first = startAndCount(cluster);

    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(groups(servers, "--watermarks").out())
                .containsPattern("1970-01-01T00:00:01Z +true")
                .containsPattern("1970-01-01T00:00:09Z +false"));
    assertThat(groups(servers, "--reset-application", "--execute").err()).contains("has members");
    first.shutdown().toCompletableFuture().join();
    assertThat(groups(servers, "--reset-application").out()).contains("Would delete");
    ToolRun reset = groups(servers, "--reset-application", "--execute");
    assertThat(reset.out())
        .contains("[shop-state-changelog, shop-state-queries, shop-keys-repartition]");
    assertThat(reset.err()).contains("may be incomplete", "[shop-other-keys-repartition]");

    startAndCount(cluster).shutdown().toCompletableFuture().join();
  }

  private static StatefulApplication startAndCount(RitsemCluster cluster) {
    StatefulApplication instance =
        StatefulApplication.start(
            StateSettings.create("shop")
                .withBootstrapServers(cluster.bootstrapServers())
                .withProperty("idle.timeout.ms", "600000"),
            app ->
                app.add(
                    app.source(ORDERS)
                        .via(app.repartition("keys", Serdes.String(), ORDERS.values()))
                        .via(app.aggregate(COUNT, () -> 0L, (count, order) -> count + 1))
                        .to(app.sink(Topic.json("counts", Long.class)))),
            cluster.system());
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(instance.state().get(COUNT, "a"))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(Optional.of(1L)));
    return instance;
  }

  private static ToolRun groups(String servers, String... options) {
    return ToolRun.at(
        servers,
        "",
        "groups",
        Stream.concat(Stream.of("--group", "shop"), Stream.of(options)).toArray(String[]::new));
  }
}
