package dev.ritsem.client;

import akka.NotUsed;
import akka.stream.OverflowStrategy;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.SourceQueueWithComplete;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.client.ConnectionEvent.Broker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The connections of one or more streams, as a source of events. Set it as the connection listener
 * of their settings, and run {@link #source} any number of times. Thread-safe.
 */
public final class ConnectionEvents implements Consumer<ConnectionEvent> {
  /** Events that wait for a slow subscriber; further ones replace the oldest. */
  private static final int WAITING_MAX = 256;

  private final Map<Broker, ConnectionEvent> newest = new LinkedHashMap<>();
  private final Set<SourceQueueWithComplete<ConnectionEvent>> listeners = new HashSet<>();

  /** A listener without events. */
  public static ConnectionEvents create() {
    return new ConnectionEvents();
  }

  private ConnectionEvents() {}

  @Override
  public void accept(ConnectionEvent event) {
    List<SourceQueueWithComplete<ConnectionEvent>> receivers;
    synchronized (this) {
      newest.put(event.broker(), event);
      receivers = new ArrayList<>(listeners);
    }
    receivers.forEach(listener -> listener.offer(event));
  }

  /** The brokers with an open connection. */
  public synchronized Set<Broker> connected() {
    Set<Broker> connected = new HashSet<>();
    newest.forEach((broker, event) -> {
      if (event.kind() == ConnectionEvent.Kind.CONNECTED) {
        connected.add(broker);
      }
    });
    return connected;
  }

  /**
   * A source of the last event of each broker and of all that follow. It skips the oldest events if
   * its stream is slow.
   */
  public Source<ConnectionEvent, NotUsed> source() {
    return Source.<ConnectionEvent>queue(WAITING_MAX, OverflowStrategy.dropHead())
        .mapMaterializedValue(queue -> {
          listen(queue);
          return NotUsed.getInstance();
        });
  }

  private void listen(SourceQueueWithComplete<ConnectionEvent> queue) {
    synchronized (this) {
      listeners.add(queue);
      newest.values().forEach(queue::offer);
    }
    Callbacks.onComplete(
        queue.watchCompletion(),
        (done, failure) -> {
          synchronized (this) {
            listeners.remove(queue);
          }
        });
  }
}
