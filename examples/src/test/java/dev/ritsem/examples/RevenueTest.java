package dev.ritsem.examples;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import dev.ritsem.client.state.Keyed;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.TopologyDriver;
import dev.ritsem.examples.Revenue.Customer;
import dev.ritsem.examples.Revenue.Order;
import dev.ritsem.examples.Revenue.Sales;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class RevenueTest {
  private static final ActorSystem SYSTEM = ActorSystem.create();
  private static final Topic<String, Order> ORDERS = Topic.json("orders", Order.class);

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  @Test
  void sumsEachMinuteAndDivertsLateOrders() {
    var driver =
        new TopologyDriver(
            StateSettings.create("revenue"), Revenue::topology, Instant.now(), SYSTEM);
    driver.send(Topic.json("customers", Customer.class), "c1", new Customer("Anna"), 0);
    driver.send(ORDERS, "c1", new Order(250), 1_000);
    driver.send(ORDERS, "c1", new Order(100), 59_000);
    driver.advance(Duration.ofMinutes(1));
    driver.send(ORDERS, "c1", new Order(7), 2_000);
    driver.commit();

    assertThat(driver.output(Topic.json("revenue", Sales.class)))
        .containsExactly(new Keyed<>("c1", new Sales("Anna", 350), 59_999));
    assertThat(driver.output(Topic.json("late-sales", Sales.class)))
        .containsExactly(new Keyed<>("c1", new Sales("Anna", 7), 2_000));
  }
}
