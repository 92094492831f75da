package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to one process of a broker. Requests arrive in the order in which they are
 * sent and are answered in that order, until the connection breaks.
 */
final class ClientLink {
  private final Cluster cluster;
  private final int client;
  private final BrokerId broker;
  private final int life;
  private final SimulatedNetwork.Stream stream;

  /** Requests at the broker, oldest first. */
  private final Deque<Pending> pending = new ArrayDeque<>();

  /**
   * @param broken runs if the connection ends by another hand than the client's
   */
  ClientLink(Cluster cluster, int client, BrokerId broker, Runnable broken) {
    this.cluster = cluster;
    this.client = client;
    this.broker = broker;
    this.life = cluster.machine(broker).life();
    this.stream = cluster.network().open(client, broker.value(), broken, () -> {});
  }

  private static final class Pending {
    private @Nullable Runnable response;
  }

  <T> void ask(BiConsumer<BrokerService, Consumer<T>> request, Consumer<T> answered) {
    stream.sendThere(() -> {
      if (!cluster.machine(broker).isAlive() || cluster.machine(broker).life() != life) {
        stream.closeThere();
        return;
      }
      Pending mine = new Pending();
      pending.add(mine);
      Consumer<T> reply =
          answer -> {
            mine.response = () -> answered.accept(answer);
            respond();
          };
      cluster.deliver(
          broker, client, service -> request.accept(service, reply), stream::closeThere);
    });
  }

  private void respond() {
    while (!pending.isEmpty()) {
      Runnable response = pending.getFirst().response;
      if (response == null) {
        return;
      }
      pending.removeFirst();
      stream.sendBack(response);
    }
  }

  void close() {
    stream.close();
  }
}
