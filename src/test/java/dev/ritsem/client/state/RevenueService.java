package dev.ritsem.client.state;

import akka.NotUsed;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.List;

/**
 * The application of the fault tests: it joins orders with a table of customers, writes an invoice
 * for each, and sums them per customer and minute.
 *
 * @param rekeyed whether orders are keyed by their id, and so must be repartitioned
 */
public record RevenueService(String id, boolean rekeyed) {
  public static final int PARTITIONS = 3;
  static final Duration WINDOW = Duration.ofMinutes(1);

  /** Covers the disorder of the orders, and the pauses in which time runs on. */
  static final Duration GRACE = Duration.ofMinutes(5);

  record Order(long id, String customer, long units) {}

  record Customer(long centsPerUnit) {}

  record Invoice(long order, long cents) {}

  Topic<String, Order> orders() {
    return Topic.json(id + "-orders", Order.class);
  }

  Topic<String, Customer> customers() {
    return Topic.json(id + "-customers", Customer.class);
  }

  Topic<String, Invoice> invoices() {
    return Topic.json(id + "-invoices", Invoice.class);
  }

  Topic<String, Long> revenue() {
    return Topic.json(id + "-revenue", Long.class);
  }

  String changelog() {
    return id + "-state-changelog";
  }

  /** The topics that must exist before an instance starts. */
  public List<String> topics() {
    return List.of(orders().name(), customers().name(), invoices().name(), revenue().name());
  }

  /** Settings for quick failovers. */
  public StateSettings settings() {
    return StateSettings.create(id)
        .withProperty("heartbeat.interval.ms", "200")
        .withProperty("state.cache.bytes", String.valueOf(4L << 20))
        .withProperty("retry.backoff.ms", "20");
  }

  public void define(Topology app) {
    Source<Keyed<String, Order>, NotUsed> orders = app.source(orders());
    if (rekeyed) {
      orders =
          orders
              .map(order -> order.withKey(order.value().customer()))
              .via(app.repartition("by-customer", orders().keys(), orders().values()));
    }
    app.add(
        orders
            .via(
                app.joinTable(
                    State.json("customers", Customer.class),
                    app.source(customers()),
                    (order, customer) ->
                        new Invoice(
                            order.id(),
                            order.units() * customer.map(Customer::centsPerUnit).orElse(0L))))
            .alsoTo(app.sink(invoices()))
            .via(
                app.aggregateWindows(
                    TimeWindows.tumbling(WINDOW, GRACE),
                    Aggregation.of(
                        State.json("revenue", Long.class),
                        () -> 0L,
                        (Long sum, Invoice invoice) -> sum + invoice.cents()),
                    Sink.ignore()))
            .map(window -> window.mapValue(Windowed::result))
            .to(app.sink(revenue())));
  }
}
