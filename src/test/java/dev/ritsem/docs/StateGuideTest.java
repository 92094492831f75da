package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Producer;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.settings.StateKeys;
import dev.ritsem.client.state.Aggregation;
import dev.ritsem.client.state.JoinState;
import dev.ritsem.client.state.JoinWindow;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.TimeWindows;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Topology;
import dev.ritsem.client.state.TopologyDriver;
import dev.ritsem.client.state.Windowed;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The snippets of docs/guides/develop/state.md and state-operators.md. */
@RitsemTest(settings = "group.streams.initial.rebalance.delay.ms=0")
@Timeout(120)
class StateGuideTest {
  record Order(long cents) {}

  static final Topic<String, Order> ORDERS = Topic.json("orders", Order.class);
  static final Topic<String, Long> TOTALS = Topic.json("totals", Long.class);
  static final State<String, Long> SPENT = State.json("spent", Long.class);

  static void totals(Topology app) {
    app.add(
        app.source(ORDERS)
            .filter(order -> order.value() != null)
            .via(app.aggregate(SPENT, () -> 0L, (sum, order) -> sum + order.cents()))
            .to(app.sink(TOTALS)));
  }

  @Test
  @Tag("pre-merge")
  void runsAndAnswersQueries(
      RitsemCluster cluster, ActorSystem<Void> system, @BootstrapServers String servers) {
    Source.single(new ProducerRecord<>("orders", "anna", "{\"cents\":250}"))
        .runWith(
            Producer.sink(cluster.producerSettings(new StringSerializer(), new StringSerializer())),
            system)
        .toCompletableFuture()
        .join();
    StateSettings settings = StateSettings.create("shop", system).withBootstrapServers(servers);
    StatefulApplication shop = StatefulApplication.start(settings, app -> totals(app), system);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> {
          CompletionStage<Optional<Long>> spent = shop.state().get(SPENT, "anna");
          assertThat(spent).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(Optional.of(250L));
        });
    shop.shutdown().toCompletableFuture().join();
  }

  @Test
  void isTestedWithoutANode(ActorSystem<Void> system) {
    var driver =
        new TopologyDriver(StateSettings.create("shop"), app -> totals(app), Instant.now(), system);
    driver.send(ORDERS, "anna", new Order(250), 1_000);
    driver.send(ORDERS, "anna", new Order(100), 2_000);
    driver.commit();
    assertThat(driver.output(TOTALS)).extracting(Keyed::value).containsExactly(250L, 350L);
  }

  private static void windows(Topology app) {
    var minutes = TimeWindows.tumbling(Duration.ofMinutes(1), Duration.ofSeconds(10));
    var late = app.sink(Topic.json("late-orders", Order.class));
    app.add(
        app.source(ORDERS)
            .via(
                app.aggregateWindows(
                    minutes,
                    Aggregation.of(SPENT, () -> 0L, (sum, order) -> sum + order.cents()),
                    late))
            .map(window -> window.mapValue(Windowed::result))
            .to(app.sink(TOTALS)));
  }

  private static void timers(Topology app) {
    Flow<Keyed<String, Order>, Keyed<String, Long>, NotUsed> inactive =
        app.process(
            SPENT.withTimeToLive(Duration.ofDays(30)),
            (customer, order) -> {
              customer.update(customer.value().orElse(0L) + order.cents());
              customer.setTimer(customer.timestampMs() + Duration.ofHours(1).toMillis());
              return List.of();
            },
            customer -> customer.value().stream().toList());
    app.add(app.source(ORDERS).via(inactive).to(app.sink(TOTALS)));
  }

  private static void rekey(Topology app) {
    var bySize =
        app.source(ORDERS)
            .map(order -> order.withKey(order.value().cents() < 200 ? "small" : "large"))
            .via(app.repartition("by-size", Serdes.String(), ORDERS.values()));
    app.add(
        bySize
            .via(app.aggregate(SPENT, () -> 0L, (sum, order) -> sum + order.cents()))
            .to(app.sink(TOTALS)));
  }

  private static void table(Topology app) {
    var prices =
        app.source(ORDERS)
            .via(
                app.joinTable(
                    State.json("discounts", Long.class),
                    app.source(Topic.json("discounts", Long.class)),
                    (order, discount) -> order.cents() - discount.orElse(0L)));
    app.add(prices.to(app.sink(TOTALS)));
  }

  private static void streams(Topology app) {
    var payments = Topic.json("payments", Long.class);
    var unpaid =
        app.source(ORDERS)
            .via(
                app.joinStream(
                    JoinState.json("payments", Order.class, Long.class),
                    app.source(payments),
                    new JoinWindow(Duration.ofMinutes(15), Duration.ofMinutes(1)),
                    Sink.foreach(late -> System.err.println("Too late: " + late))))
            .filter(joined -> joined.value().right().isEmpty());
    app.add(
        unpaid
            .map(joined -> joined.withValue(joined.value().left().orElseThrow().cents()))
            .to(app.sink(TOTALS)));
  }

  private static void calls(Topology app) {
    app.divertFailures(app.sink(Topic.ofBytes("failed-orders")));
    var orders = app.source(ORDERS, app.sink(Topic.ofBytes("unreadable-orders")));
    var taxes =
        orders.mapAsyncPartitioned(
            100,
            1,
            Keyed::key,
            (order, key) -> fetchTax(order.value()).thenApply(order::withValue));
    app.add(taxes.to(app.sink(TOTALS)));
  }

  private static CompletionStage<Long> fetchTax(Order order) {
    return CompletableFuture.supplyAsync(() -> order.cents() / 10);
  }

  @Test
  void theOperatorsWork(ActorSystem<Void> system) {
    assertThat(results(StateGuideTest::windows, system)).containsExactly(350L);
    assertThat(results(StateGuideTest::timers, system)).containsExactly(350L);
    assertThat(results(StateGuideTest::rekey, system)).containsExactly(250L, 100L);
    assertThat(results(StateGuideTest::table, system)).containsExactly(250L, 100L);
    assertThat(results(StateGuideTest::streams, system)).containsExactly(250L, 100L);
    assertThat(results(StateGuideTest::calls, system)).containsExactly(25L, 10L);
  }

  @Test
  void theGuideListsEverySettingWithItsDefault() throws IOException {
    String guide = Files.readString(Path.of("docs/guides/develop/state.md"));
    assertThat(StateKeys.ALL)
        .filteredOn(setting -> !ProducerKeys.ALL.contains(setting))
        .isNotEmpty()
        .allSatisfy(setting ->
            assertThat(guide)
                .contains("| `%s` | %s".formatted(setting.name(), setting.defaultValue())));
  }

  private static List<Long> results(Consumer<Topology> application, ActorSystem<Void> system) {
    var driver =
        new TopologyDriver(StateSettings.create("shop"), application, Instant.EPOCH, system);
    driver.send(ORDERS, "anna", new Order(250), 1_000);
    driver.send(ORDERS, "anna", new Order(100), 2_000);
    driver.advance(Duration.ofHours(2));
    return driver.output(TOTALS).stream().map(Keyed::value).toList();
  }
}
