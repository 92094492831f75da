package dev.ritsem.wire.transport;

import dev.ritsem.base.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A client's settings for its connections.
 *
 * @param clientId sent with every request
 * @param requestTimeoutMs maximum wait for a response, in addition to the wait time in the request
 * @param connectTimeoutMs maximum time to open a connection
 * @param reconnectBackoffMs first pause after a failed attempt to connect; doubles each time
 * @param reconnectBackoffMaxMs maximum pause after failed attempts
 * @param sendBufferBytes socket buffer; -1 for the operating system's default
 * @param receiveBufferBytes socket buffer; -1 for the operating system's default
 * @param maxFrameBytes maximum size of a response
 * @param eventLoops threads to run on; owned by the caller
 * @param clock for timeouts
 * @param random for the jitter in pauses
 */
public record TransportOptions(
    String clientId,
    int requestTimeoutMs,
    int connectTimeoutMs,
    long reconnectBackoffMs,
    long reconnectBackoffMaxMs,
    int sendBufferBytes,
    int receiveBufferBytes,
    int maxFrameBytes,
    EventLoops eventLoops,
    Clock clock,
    RandomGenerator random) {
  /** Makes connections with these socket options. */
  public BrokerConnector dialler(ConnectionSecurity security) {
    return new BrokerConnector(
        security,
        new CompletableFuture<>().defaultExecutor(),
        eventLoops.allocator(),
        sendBufferBytes,
        receiveBufferBytes);
  }

  /** The deadline of the response to a request that is sent now, on the clock's scale. */
  public long deadlineNanos(ApiMessage request) {
    return clock.nanoTime()
        + TimeUnit.MILLISECONDS.toNanos((long) requestTimeoutMs + PendingCall.waitMs(request));
  }
}
