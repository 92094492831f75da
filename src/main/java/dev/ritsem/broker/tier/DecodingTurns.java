package dev.ritsem.broker.tier;

import dev.ritsem.base.concurrent.PrefixTurns;
import java.util.concurrent.CompletableFuture;

/**
 * Limits how many searches copy and decompress records at once. Those that wait go in the order of
 * {@link PrefixTurns}. Thread-safe; does not block.
 */
final class DecodingTurns {
  private final PrefixTurns<CompletableFuture<Void>> waiting = new PrefixTurns<>();
  private int free;

  DecodingTurns(int atOnce) {
    this.free = atOnce;
  }

  /** Returns a turn, which completes when it begins. The caller must {@link #end} it once. */
  synchronized CompletableFuture<Void> request(String topic) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    if (free > 0) {
      free--;
      turn.complete(null);
    } else {
      waiting.add(topic, turn);
    }
    return turn;
  }

  /** Ends a turn, or withdraws it if it has not begun. */
  synchronized void end(String topic, CompletableFuture<Void> turn) {
    if (!turn.isDone()) {
      waiting.remove(topic, turn, /* hadTurn= */ false);
    } else if (waiting.isEmpty()) {
      free++;
    } else {
      // Prefixes that arrived during this turn go before its own.
      waiting.endTurn(topic);
      waiting.remove().complete(null);
    }
  }
}
