package dev.ritsem.client.state;

import static dev.ritsem.client.state.StateTestApplication.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.stream.javadsl.Sink;
import dev.ritsem.client.serde.AvroSerde;
import dev.ritsem.client.serde.ProtobufSerde;
import dev.ritsem.client.serde.SchemaRegistry;
import dev.ritsem.client.serde.ShopSchemas;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.apache.avro.generic.GenericRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stateful applications whose keys, values and state use the schema registry. */
@Tag("nightly")
@RitsemTest(
    settings = {
      "group.streams.initial.rebalance.delay.ms=0",
      "group.streams.assignment.interval.ms=0"
    })
class RegistryStateTest {
  private RitsemCluster cluster;
  private StateTestApplication test;

  @BeforeEach
  void createTopics(RitsemCluster shared) {
    cluster = shared;
    test = new StateTestApplication(cluster, 2);
  }

  @AfterEach
  void stopInstances() {
    test.close();
  }

  @Test
  void stateIsRestoredAndQueriedWithColdSerdes() {
    Topic<GenericRecord, GenericRecord> in = avro(test.in.name());
    for (int round = 1; round <= 2; round++) {
      Topic<GenericRecord, GenericRecord> cold = avro(in.name());
      var sums = new State<>("sums", cold.keys(), cold.values());
      test.send(in, List.of(new Keyed<>(ShopSchemas.avro(7), ShopSchemas.avro(1), 1)));
      StatefulApplication instance =
          test.start(
              test.settings,
              app ->
                  app.add(
                      app.source(cold)
                          .via(
                              app.aggregate(
                                  sums,
                                  () -> ShopSchemas.avro(0),
                                  (sum, order) -> ShopSchemas.avro(id(sum) + id(order))))
                          .via(app.repartition("again", cold.keys(), cold.values()))
                          .map(sum -> sum.withKey("sum").withValue((long) id(sum.value())))
                          .to(app.sink(test.out))));

      assertThat(test.results(round)).last().isEqualTo("sum=" + round);
      assertThat(get(instance.state().get(sums, ShopSchemas.avro(7))))
          .contains(ShopSchemas.avro(round));
      get(instance.shutdown());
    }
  }

  @Test
  void aJoinKeepsTheSchemasOfItsSidesApart() {
    var left = avro(test.in.name());
    var right =
        new Topic<>("right", left.keys(), ProtobufSerde.of(ShopSchemas.protobuf(0), registry()));
    TopologyDriver driver =
        driver(app ->
            app.add(
                app.source(left)
                    .via(
                        app.joinStream(
                            new JoinState<>("pairs", left.keys(), left.values(), right.values()),
                            app.source(right),
                            new JoinWindow(Duration.ofSeconds(1), Duration.ZERO),
                            Sink.ignore()))
                    .map(pair ->
                        pair.withKey("" + id(pair.key()))
                            .withValue(pair.value().matched() ? 2L : 1L))
                    .to(app.sink(test.out))));
    driver.send(left, ShopSchemas.avro(1), ShopSchemas.avro(0), 1);
    driver.send(right, ShopSchemas.avro(1), ShopSchemas.protobuf(0), 2);
    driver.send(right, ShopSchemas.avro(2), ShopSchemas.protobuf(0), 3);

    driver.advance(Duration.ofMinutes(1));

    assertThat(driver.output(test.out))
        .containsExactly(new Keyed<>("1", 2L, 2), new Keyed<>("2", 1L, 3));
  }

  @Test
  void anyNumberOfUnknownSchemaIdsIsDiverted() {
    var in = avro(test.in.name());
    var out = avro(test.out.name());
    var unreadable = Topic.ofBytes("unreadable");
    TopologyDriver driver =
        driver(app -> app.add(app.source(in, app.sink(unreadable)).to(app.sink(out))));
    driver.send(in, ShopSchemas.avro(1), ShopSchemas.avro(1), 1);
    for (int i = 0; i < 1_001; i++) {
      driver.send(
          Topic.ofBytes(in.name()),
          ByteBuffer.allocate(6).putInt(1, 1_000_000 + i).array(),
          null,
          1);
    }

    driver.commit();

    assertThat(driver.output(unreadable)).hasSize(1_001);
    assertThat(driver.output(out)).hasSize(1);
  }

  @Test
  void aRegistryOutageDivertsNothing() {
    var in = avro(test.in.name());
    var down = SchemaRegistry.create("http://127.0.0.1:1").withTimeout(Duration.ofMillis(200));
    var unreachable = new Topic<>(in.name(), in.keys(), AvroSerde.of(ShopSchemas.ORDER_AVRO, down));
    TopologyDriver driver =
        driver(app ->
            app.add(app.source(unreachable, Sink.ignore()).to(app.sink(avro(test.out.name())))));
    driver.send(in, ShopSchemas.avro(1), ShopSchemas.avro(1), 1);

    assertThatThrownBy(driver::commit).hasMessageContaining("Cannot fetch schema");
  }

  private static int id(GenericRecord order) {
    return (Integer) order.get("id");
  }

  private Topic<GenericRecord, GenericRecord> avro(String name) {
    var orders = AvroSerde.of(ShopSchemas.ORDER_AVRO, registry());
    return new Topic<>(name, orders.forKeys(), orders);
  }

  private SchemaRegistry registry() {
    return SchemaRegistry.create(cluster.schemaRegistryUrl());
  }

  private TopologyDriver driver(Consumer<Topology> application) {
    return new TopologyDriver(
        test.settings, application, Instant.parse("2026-01-01T00:00:00Z"), cluster.system());
  }
}
