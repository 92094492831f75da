package dev.ritsem.client.internal.keyed;

import java.nio.ByteBuffer;

/** An append or a query that has not completed yet. */
sealed interface KeyOperation permits ConditionalAppend, PendingQuery {
  ByteBuffer key();

  /** The time of the call, from which its timeouts are measured. */
  long startedMs();

  void fail(Throwable cause);
}
