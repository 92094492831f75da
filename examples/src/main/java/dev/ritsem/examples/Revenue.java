package dev.ritsem.examples;

import akka.actor.ActorSystem;
import dev.ritsem.client.state.Aggregation;
import dev.ritsem.client.state.State;
import dev.ritsem.client.state.StateSettings;
import dev.ritsem.client.state.StatefulApplication;
import dev.ritsem.client.state.TimeWindows;
import dev.ritsem.client.state.Topic;
import dev.ritsem.client.state.Topology;
import dev.ritsem.client.state.Windowed;
import java.time.Duration;
import java.util.Optional;

/** Joins orders with their customers, and emits each customer's revenue once per minute. */
public final class Revenue {
  public record Order(long cents) {}

  public record Customer(String name) {}

  public record Sales(String customer, long cents) {
    Sales plus(Sales next) {
      return new Sales(next.customer, cents + next.cents);
    }
  }

  public static void topology(Topology app) {
    var customers = app.source(Topic.json("customers", Customer.class));
    var minutes = TimeWindows.tumbling(Duration.ofMinutes(1), Duration.ofSeconds(10));
    var sums = State.json("sums", Sales.class);
    var late = app.sink(Topic.json("late-sales", Sales.class));
    app.add(
        app.source(Topic.json("orders", Order.class))
            .via(app.joinTable(State.json("customers", Customer.class), customers, Revenue::sale))
            .via(
                app.aggregateWindows(
                    minutes, Aggregation.of(sums, () -> new Sales("", 0), Sales::plus), late))
            .map(minute -> minute.mapValue(Windowed::result))
            .to(app.sink(Topic.json("revenue", Sales.class))));
  }

  private static Sales sale(Order order, Optional<Customer> customer) {
    return new Sales(customer.map(Customer::name).orElse("unknown"), order.cents());
  }

  public static void main(String[] arguments) {
    ActorSystem system = ActorSystem.create();
    StatefulApplication.start(StateSettings.create("revenue", system), Revenue::topology, system)
        .completion()
        .whenComplete((done, failure) -> system.terminate());
  }
}
