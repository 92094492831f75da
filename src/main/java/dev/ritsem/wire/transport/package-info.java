/**
 * Sockets in both directions: event loops, frames, batched writes, dialling, and what stands
 * between a TCP connection and its first request: encryption and authentication. The server, the
 * connections between brokers and the streams client all use it.
 *
 * <p>A connection belongs to one event loop for life. Nothing there may block.
 *
 * <p>Start reading at {@link dev.ritsem.wire.transport.BrokerConnection} and {@link
 * dev.ritsem.wire.transport.FrameAssembler}.
 */
@NullMarked
package dev.ritsem.wire.transport;

import org.jspecify.annotations.NullMarked;
