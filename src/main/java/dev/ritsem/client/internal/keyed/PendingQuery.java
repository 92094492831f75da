package dev.ritsem.client.internal.keyed;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiMessage;

/** A query, and what to do with its outcome. */
record PendingQuery<R>(
    ByteBuffer key,
    long startedMs,
    LeaderQuery<R> query,
    Consumer<R> onResult,
    Consumer<Throwable> onFailure)
    implements KeyOperation {
  void complete(int partition, ApiMessage response) {
    onResult.accept(query.result(partition, response));
  }

  @Override
  public void fail(Throwable cause) {
    onFailure.accept(cause);
  }
}
