package dev.ritsem.examples.cart;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import akka.japi.Pair;
import akka.persistence.query.typed.EventEnvelope;
import akka.projection.ProjectionBehavior;
import akka.projection.ProjectionId;
import akka.projection.eventsourced.javadsl.EventSourcedProvider;
import akka.projection.jdbc.javadsl.JdbcHandler;
import akka.projection.jdbc.javadsl.JdbcProjection;
import dev.ritsem.client.persistence.RitsemReadJournal;
import java.sql.SQLException;

/**
 * Projects the checkouts of all carts into a SQL table. An event's rows and its offset commit in
 * one transaction, so each sale counts exactly once.
 */
final class Sales extends JdbcHandler<EventEnvelope<Cart.Event>, Database> {
  private static final int INSTANCES = 2;

  @Override
  public void process(Database database, EventEnvelope<Cart.Event> envelope) throws SQLException {
    if (envelope.event() instanceof Cart.CheckedOut order) {
      for (var item : order.items().entrySet()) {
        database.addSale(item.getKey(), item.getValue());
      }
    }
  }

  /** Spreads the projection over the cluster. Each instance follows its own share of the carts. */
  static void start(ActorSystem<?> system) {
    var ranges = EventSourcedProvider.sliceRanges(system, RitsemReadJournal.IDENTIFIER, INSTANCES);
    ShardedDaemonProcess.get(system)
        .init(
            ProjectionBehavior.Command.class,
            "sales",
            INSTANCES,
            instance -> projection(ranges.get(instance), system),
            ProjectionBehavior.stopMessage());
  }

  private static Behavior<ProjectionBehavior.Command> projection(
      Pair<Integer, Integer> slices, ActorSystem<?> system) {
    var id = ProjectionId.of("sales", slices.first() + "-" + slices.second());
    var events =
        EventSourcedProvider.<Cart.Event>eventsBySlices(
            system,
            RitsemReadJournal.IDENTIFIER,
            Cart.TYPE.name(),
            slices.first(),
            slices.second());
    return ProjectionBehavior.create(
        JdbcProjection.exactlyOnce(id, events, Database::connect, Sales::new, system));
  }
}
