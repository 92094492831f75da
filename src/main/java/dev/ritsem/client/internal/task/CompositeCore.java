package dev.ritsem.client.internal.task;

import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.OutgoingRequest;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A core that runs other cores over one transport. Errors that end it are thrown from its methods.
 */
abstract class CompositeCore implements ClientCore {
  private long wakeAtMs = Long.MAX_VALUE;

  private record Routed(ClientCore child, OutgoingRequest request) {}

  /**
   * Makes progress, and passes on each child that should be polled. A child that was dropped still
   * gets its responses.
   */
  abstract void advance(long nowMs, Consumer<ClientCore> poll);

  /** Requests another call of {@link #advance}; only from within it. */
  final void wakeAt(long atMs) {
    wakeAtMs = Math.min(wakeAtMs, atMs);
  }

  static void rethrow(@Nullable RuntimeException failure) {
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public final void poll(long nowMs, Consumer<OutgoingRequest> out) {
    wakeAtMs = Long.MAX_VALUE;
    advance(
        nowMs,
        child -> {
          child.poll(
              nowMs,
              request ->
                  out.accept(
                      new OutgoingRequest(
                          request.broker(),
                          request.purpose(),
                          request.api(),
                          request.body(),
                          new Routed(child, request),
                          request.highestVersion())));
          wakeAt(child.wakeAtMs());
        });
  }

  @Override
  public final long wakeAtMs() {
    return wakeAtMs;
  }

  @Override
  public final void onResponse(OutgoingRequest request, ApiMessage response, long nowMs) {
    Routed routed = (Routed) request.context();
    routed.child().onResponse(routed.request(), response, nowMs);
  }

  @Override
  public final void onFailure(OutgoingRequest request, Throwable failure, long nowMs) {
    Routed routed = (Routed) request.context();
    routed.child().onFailure(routed.request(), failure, nowMs);
  }
}
