package dev.ritsem.broker.server.handler;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The callback that converts a coordinator's result into a client's response, or a part of it. Only
 * the first call counts, because a state machine that fails after it has answered fails all its
 * requests again.
 *
 * @param <R> the coordinator's response
 * @param <T> the client's response, or a part of it
 */
public final class CoordinatorReply<R, T>
    implements dev.ritsem.broker.coordinator.ResponseCallback<R> {
  private final Function<? super R, ? extends T> answer;
  private final Function<Refusal, ? extends T> refused;
  private final Consumer<? super T> sink;
  private final Reply client;
  private final AtomicBoolean called = new AtomicBoolean();

  /**
   * @param sink receives the converted response, on any thread
   * @param client its connection is closed if the conversion or the sink fails
   */
  public CoordinatorReply(
      Function<? super R, ? extends T> answer,
      Function<Refusal, ? extends T> refused,
      Consumer<? super T> sink,
      Reply client) {
    this.answer = answer;
    this.refused = refused;
    this.sink = sink;
    this.client = client;
  }

  /** A callback whose result is the whole response. */
  public static <R> CoordinatorReply<R, ApiMessage> to(
      Reply client,
      Function<? super R, ? extends ApiMessage> answer,
      Function<Refusal, ? extends ApiMessage> refused) {
    return new CoordinatorReply<>(answer, refused, client::send, client);
  }

  @Override
  public String account() {
    return client.account();
  }

  @Override
  public boolean isAbandoned() {
    return client.isAbandoned();
  }

  @Override
  public void hold(long bytes) {
    client.hold(bytes);
  }

  @Override
  public void send(R response) {
    deliver(response, answer);
  }

  @Override
  public void refuse(ErrorCode error, @Nullable String message) {
    deliver(new Refusal(error, message), refused);
  }

  // A request without a response would block all later ones on its connection.
  private <V> void deliver(V value, Function<? super V, ? extends T> form) {
    if (called.compareAndSet(false, true)) {
      RequestTask.guard(client, () -> sink.accept(form.apply(value)));
    }
  }
}
