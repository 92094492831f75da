package dev.ritsem.client.internal.transport;

import dev.ritsem.base.time.Clock;
import dev.ritsem.client.Connector;
import dev.ritsem.wire.transport.TransportOptions;
import java.util.Optional;

/** The implementation side of a {@link Connector}: opens a transport for each client. */
@FunctionalInterface
public interface TransportConnector extends Connector {
  Transport open(TransportOptions options);

  /** The clock that its clients must use; empty if they choose. */
  default Optional<Clock> clock() {
    return Optional.empty();
  }
}
