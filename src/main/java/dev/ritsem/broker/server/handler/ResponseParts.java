package dev.ritsem.broker.server.handler;

import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestTask;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The parts of one response that are completed in any order and on any thread; the response is sent
 * when all are there.
 *
 * @param <T> a part
 */
public final class ResponseParts<T> {
  private final AtomicReferenceArray<T> parts;
  private final AtomicInteger missing;
  private final Function<List<T>, ? extends ApiMessage> response;
  private final Reply client;
  private final boolean isLazy;

  private ResponseParts(
      int count, Function<List<T>, ? extends ApiMessage> response, Reply client, boolean isLazy) {
    this.isLazy = isLazy;
    this.parts = new AtomicReferenceArray<>(count);
    this.missing = new AtomicInteger(count);
    this.response = response;
    this.client = client;
  }

  /**
   * Begins a response; one without parts is sent at once.
   *
   * @param response made of the parts in the order of their places
   */
  public static <T> ResponseParts<T> of(
      int count, Function<List<T>, ? extends ApiMessage> response, Reply client) {
    return of(count, response, client, /* isLazy= */ false);
  }

  /**
   * The same with a choice of when the response is made.
   *
   * @param isLazy whether the response is made as by {@link ResponseSender#sendLazilyWhenDone}
   */
  public static <T> ResponseParts<T> of(
      int count, Function<List<T>, ? extends ApiMessage> response, Reply client, boolean isLazy) {
    ResponseParts<T> gathering = new ResponseParts<>(count, response, client, isLazy);
    if (count == 0) {
      client.send(response.apply(List.of()));
    }
    return gathering;
  }

  /** Closes the connection if a stage that should complete a part fails. */
  public void closeOnFailure(CompletionStage<?> stage) {
    RequestTask.closeOnFailure(client, stage);
  }

  /** A reply that completes one part. */
  public <R> CoordinatorReply<R, T> at(
      int place, Function<? super R, ? extends T> answer, Function<Refusal, ? extends T> refused) {
    return new CoordinatorReply<>(answer, refused, part -> put(place, part), client);
  }

  /** Completes a part, once. */
  public void put(int place, T part) {
    if (!parts.compareAndSet(place, null, part)) {
      throw new IllegalStateException("duplicate result for index " + place);
    }
    if (missing.decrementAndGet() == 0) {
      RequestTask.guard(client, this::send);
    }
  }

  private void send() {
    if (isLazy) {
      client.sendLazily(() -> response.apply(all()));
    } else {
      client.send(response.apply(all()));
    }
  }

  private List<T> all() {
    List<T> all = new ArrayList<>(parts.length());
    for (int place = 0; place < parts.length(); place++) {
      all.add(parts.get(place));
    }
    return all;
  }
}
