package dev.ritsem.client.internal.transport;

import dev.ritsem.wire.transport.TransportOptions;

/**
 * The way to a cluster: opens a transport for each client. An embedded node has a connector for
 * in-process clients.
 */
@FunctionalInterface
public interface Connector {
  Transport open(TransportOptions options);
}
