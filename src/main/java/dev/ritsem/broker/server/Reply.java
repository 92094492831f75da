package dev.ritsem.broker.server;

import dev.ritsem.base.limit.MemoryBudget;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends the response of one request. Exactly one method is called, once, on any thread. Responses
 * are sent in the order of the requests, independent of the order of the calls.
 */
public interface Reply {
  /**
   * Sends a response. Its records belong to the connection from here on, which releases them once
   * they are sent, or cannot be sent any more.
   */
  void send(ApiMessage response);

  /**
   * Sends a response that is made only after those to all earlier requests, which may have waited
   * for seconds: the client gets the state of that moment. What it keeps besides the request is not
   * charged, unless {@link #hold} was called before.
   *
   * @param response runs once at most, on the connection's event loop if it has one
   */
  default void sendLazily(Supplier<ApiMessage> response) {
    send(response.get());
  }

  /** The account in the memory budget that pays for what the request stores. */
  default String account() {
    return MemoryBudget.NODE;
  }

  /**
   * Charges the client, until the response is sent, for memory that the size of the request does
   * not show. Unlike the other methods, it may be called several times. A negative number takes
   * back an earlier charge.
   */
  default void hold(long bytes) {}

  /**
   * Whether the client has gone, and so cannot receive a response. The request still needs its
   * reply, and is charged until then. May be called at any time.
   */
  default boolean isAbandoned() {
    return false;
  }

  /** Ends the request without a response: a produce request with acks=0. */
  void sendNothing();

  /**
   * Closes the connection, after the answers to earlier requests.
   *
   * @param reason for the log
   */
  void closeConnection(String reason);
}
