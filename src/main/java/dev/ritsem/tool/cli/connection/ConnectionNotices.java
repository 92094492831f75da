package dev.ritsem.tool.cli.connection;

import dev.ritsem.client.ConnectionEvent;
import dev.ritsem.client.ConnectionEvent.Broker;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Reports on standard error when a stream loses a broker and when it has reconnected, because the
 * command would otherwise seem to hang.
 */
final class ConnectionNotices implements Consumer<ConnectionEvent> {
  private final PrintWriter err;
  private final CompletableFuture<Void> connected = new CompletableFuture<>();
  private final Set<Broker> lost = new HashSet<>();

  ConnectionNotices(PrintWriter err) {
    this.err = err;
  }

  /** Completes with the first connection on which requests can be sent. */
  CompletableFuture<Void> connected() {
    return connected;
  }

  @Override
  public synchronized void accept(ConnectionEvent event) {
    if (event.kind() == ConnectionEvent.Kind.CONNECTED) {
      connected.complete(null);
      if (lost.remove(event.broker())) {
        tell("reconnected to %s".formatted(event.broker()));
      }
    } else if (lost.add(event.broker())) {
      tell("no connection to %s (%s); retrying".formatted(event.broker(), event.reason()));
    }
  }

  private void tell(String text) {
    err.println(text);
    err.flush();
  }
}
