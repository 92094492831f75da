package dev.ritsem.tool.cli.connection;

import dev.ritsem.wire.transport.BrokerAddress;
import dev.ritsem.wire.transport.ConnectionEvent;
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
  private final Set<BrokerAddress> lost = new HashSet<>();

  ConnectionNotices(PrintWriter err) {
    this.err = err;
  }

  /** Completes with the first connection on which requests can be sent. */
  CompletableFuture<Void> connected() {
    return connected;
  }

  @Override
  public synchronized void accept(ConnectionEvent event) {
    if (event instanceof ConnectionEvent.Connected) {
      connected.complete(null);
      if (lost.remove(event.broker())) {
        tell("reconnected to %s".formatted(event.broker()));
      }
    } else if (event instanceof ConnectionEvent.Disconnected end) {
      tellLoss(end.broker(), end.reason());
    } else if (event instanceof ConnectionEvent.ConnectFailed failure) {
      tellLoss(failure.broker(), failure.reason());
    }
  }

  private void tellLoss(BrokerAddress broker, String reason) {
    if (lost.add(broker)) {
      tell("no connection to %s (%s); retrying".formatted(broker, reason));
    }
  }

  private void tell(String text) {
    err.println(text);
    err.flush();
  }
}
