package dev.ritsem.broker.server.handler.group;

import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.Reply;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reply to a request that can wait for other clients for as long as they like. If its
 * connection closes during that wait, the request ends, and this object lets go of both. The group
 * does not notice: it keeps the member, and its response goes nowhere. Thread-safe.
 */
final class WaitingReply implements Reply {
  private static final Logger log = LoggerFactory.getLogger(WaitingReply.class);

  private record Client(Connection connection, Reply reply) {}

  /** Empty once the request has ended. */
  private final AtomicReference<@Nullable Client> client;

  private final String account;
  private final Supplier<ApiMessage> refusal;
  private final Runnable onClose = this::giveUp;
  private volatile boolean isListening;

  /**
   * @param refusal for a connection that is about to close. It must not refer to the request
   */
  WaitingReply(Connection connection, Reply reply, Supplier<ApiMessage> refusal) {
    this.client = new AtomicReference<>(new Client(connection, reply));
    this.account = reply.account();
    this.refusal = refusal;
  }

  /** Null once the request has ended. */
  @Nullable Connection connection() {
    Client waiting = client.get();
    return waiting == null ? null : waiting.connection();
  }

  // Not earlier: a request in the coordinator's queue takes memory, so it must stay charged.
  @Override
  public void awaitsOthers() {
    Connection connection = connection();
    if (connection != null && !isListening) {
      isListening = true;
      onLoop(connection, () -> listen(connection));
    }
  }

  private void listen(Connection connection) {
    if (client.get() != null) {
      connection.onClose(onClose);
    }
  }

  private void giveUp() {
    sendLazily(refusal);
  }

  private void end(Consumer<Reply> how) {
    Client ended = client.getAndSet(null);
    if (ended != null) {
      if (isListening) {
        onLoop(ended.connection(), () -> ended.connection().forgetOnClose(onClose));
      }
      how.accept(ended.reply());
    }
  }

  private static void onLoop(Connection connection, Runnable task) {
    try {
      connection.eventLoop().execute(task);
    } catch (RejectedExecutionException stopped) {
      log.debug("A waiting request has ended with the node");
    }
  }

  @Override
  public void send(ApiMessage response) {
    end(reply -> reply.send(response));
  }

  @Override
  public void sendLazily(Supplier<ApiMessage> response) {
    end(reply -> reply.sendLazily(response));
  }

  @Override
  public void sendNothing() {
    end(Reply::sendNothing);
  }

  @Override
  public void closeConnection(String reason) {
    end(reply -> reply.closeConnection(reason));
  }

  @Override
  public String account() {
    return account;
  }

  @Override
  public boolean isAbandoned() {
    Client waiting = client.get();
    return waiting == null || waiting.reply().isAbandoned();
  }

  @Override
  public void hold(long bytes) {
    Client waiting = client.get();
    if (waiting != null) {
      waiting.reply().hold(bytes);
    }
  }
}
