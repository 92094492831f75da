package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.Shrinking;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The responses to acknowledgements that wait until their change is stored. Not thread-safe. */
final class WaitingResponses {
  private final List<Waiting> waiting = Shrinking.list();

  private record Waiting(long write, CompletableFuture<ErrorCode> response) {}

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Adds a response.
   *
   * @param write the number of the write that it waits for
   */
  void add(long write, CompletableFuture<ErrorCode> response) {
    waiting.add(new Waiting(write, response));
  }

  /** Removes the responses that wait for a write up to this one. */
  List<CompletableFuture<ErrorCode>> take(long write) {
    List<CompletableFuture<ErrorCode>> taken = new ArrayList<>();
    for (Iterator<Waiting> all = waiting.iterator(); all.hasNext(); ) {
      Waiting one = all.next();
      if (one.write() <= write) {
        taken.add(one.response());
        all.remove();
      }
    }
    return taken;
  }
}
