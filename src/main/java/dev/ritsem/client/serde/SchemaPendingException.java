package dev.ritsem.client.serde;

import java.util.concurrent.CompletionStage;

/**
 * The signal of a serializer or deserializer that has to wait for the schema registry, and must not
 * block its thread. It says nothing about the record.
 *
 * <p>The sources, flows and sinks of this client handle it. If you call a serde yourself, repeat
 * the call once {@link #ready()} has completed.
 */
public final class SchemaPendingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient CompletionStage<?> ready;

  /**
   * Creates the signal, without a stack trace.
   *
   * @param ready must complete or fail within a bounded time
   */
  public SchemaPendingException(CompletionStage<?> ready) {
    super(
        "waiting for the schema registry: repeat the call when ready() has completed",
        null,
        false,
        false);
    this.ready = ready;
  }

  /**
   * Completes, on any thread and within a bounded time, when the call can be repeated. If it fails,
   * the registry is unavailable or denies access: fail the stream, and do not skip the record.
   */
  public CompletionStage<?> ready() {
    return ready;
  }
}
