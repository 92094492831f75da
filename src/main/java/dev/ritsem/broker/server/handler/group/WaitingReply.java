package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.server.Connection;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The callback of a request that can wait for other clients for as long as they like. If its
 * connection closes during that wait, the request is refused, which ends its charge. The group
 * keeps the member and this object, whose response then goes nowhere. Thread-safe.
 *
 * <p>It must be the outermost callback. It then drops all that the handler's callback refers to,
 * and what remains has a fixed size, which the charge of a member covers.
 *
 * @param <R> the coordinator's response
 */
final class WaitingReply<R> implements ResponseCallback<R> {
  private static final Logger log = LoggerFactory.getLogger(WaitingReply.class);

  private record Client<R>(Connection connection, ResponseCallback<R> callback, Runnable onClose) {}

  /** Empty once the request has ended. */
  private final AtomicReference<@Nullable Client<R>> client;

  /** Outlives the request, because the group may still be storing what the request has added. */
  private final String account;

  private volatile boolean isListening;

  WaitingReply(Connection connection, ResponseCallback<R> callback) {
    this.client = new AtomicReference<>(new Client<>(connection, callback, this::giveUp));
    // Each connection has its own copy of the name, which may be long.
    this.account = callback.account().intern();
  }

  // Not earlier: a request in the coordinator's queue takes memory, so it must stay charged.
  @Override
  public void awaitsOthers() {
    Client<R> waiting = client.get();
    if (waiting != null && !isListening) {
      isListening = true;
      onLoop(waiting.connection(), this::listen);
    }
  }

  private void listen() {
    Client<R> waiting = client.get();
    if (waiting != null) {
      waiting.connection().onClose(waiting.onClose());
    }
  }

  private void giveUp() {
    refuse(ErrorCode.NOT_COORDINATOR, null);
  }

  private void end(Consumer<ResponseCallback<R>> how) {
    Client<R> ended = client.getAndSet(null);
    if (ended != null) {
      if (isListening) {
        onLoop(ended.connection(), () -> ended.connection().forgetOnClose(ended.onClose()));
      }
      how.accept(ended.callback());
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
  public void send(R response) {
    end(callback -> callback.send(response));
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    end(callback -> callback.refuse(error, message));
  }

  /** For a response that waits for no other client, and so keeps its request charged. */
  @Override
  public ResponseCallback<Supplier<R>> lazily() {
    Client<R> waiting = client.get();
    return waiting == null ? ResponseCallback.super.lazily() : waiting.callback().lazily();
  }

  @Override
  public String account() {
    return account;
  }

  @Override
  public boolean isAbandoned() {
    Client<R> waiting = client.get();
    return waiting == null || waiting.callback().isAbandoned();
  }

  @Override
  public void hold(long bytes) {
    Client<R> waiting = client.get();
    if (waiting != null) {
      waiting.callback().hold(bytes);
    }
  }
}
