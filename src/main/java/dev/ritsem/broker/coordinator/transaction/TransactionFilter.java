package dev.ritsem.broker.coordinator.transaction;

import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The filter of ListTransactions. A transactional id must match all conditions.
 *
 * @param producerIds any of these; empty for all
 * @param states any of these, by {@link TransactionState#text}; empty for all. Unknown ones match
 *     nothing
 * @param durationMs minimum age of the transaction (KIP-994); negative for all
 * @param idPattern a regular expression (RE2) for the whole transactional id (KIP-1152); null or
 *     empty for all
 */
public record TransactionFilter(
    Set<Long> producerIds, Set<String> states, long durationMs, @Nullable String idPattern) {
  /** Matches all transactional ids. */
  public static final TransactionFilter ALL = new TransactionFilter(Set.of(), Set.of(), -1L, null);

  public TransactionFilter {
    // The copies of Set and Map are slow with the equal hashes that a client can choose.
    producerIds = Collections.unmodifiableSet(new HashSet<>(producerIds));
    states = Collections.unmodifiableSet(new HashSet<>(states));
  }

  /** The requested states that do not exist. */
  public List<String> unknownStates() {
    return states.stream().filter(state -> TransactionState.named(state) == null).toList();
  }

  /**
   * Returns the listings that match all conditions but the pattern.
   *
   * @param nowMs the broker's time, in ms since the epoch
   */
  List<TransactionListing> select(List<TransactionListing> listings, long nowMs) {
    return listings.stream()
        .filter(one -> producerIds.isEmpty() || producerIds.contains(one.producerId()))
        .filter(one -> states.isEmpty() || states.contains(one.state().text()))
        .filter(one -> durationMs < 0 || nowMs - one.startMs() > durationMs)
        .toList();
  }
}
