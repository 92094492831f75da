package dev.ritsem.broker.replication.replica;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The charge for the producers that one log remembers. The log does not know who they are, so all
 * accounts shrink in proportion when some expire. Used by the log's owner.
 */
final class ProducerMemory {
  private static final long PRODUCER_BYTES = 350;

  private final MemoryBudget budget;

  /** Without empty charges. */
  private final Map<String, MemoryBudget.Charge> byAccount = new HashMap<>(2);

  private int producers;

  ProducerMemory(MemoryBudget budget) {
    this.budget = budget;
  }

  /** Decides whether a client may add a producer; empty if it may. */
  Optional<MemoryBudget.Refusal> admit(String account) {
    return budget.admit(account, MemoryUse.PRODUCERS, PRODUCER_BYTES);
  }

  /** The log has so many producers now, without a client that caused the change. */
  void follow(int count) {
    follow(count, MemoryBudget.NODE);
  }

  /** The log has so many producers after an append of a client. */
  void follow(int count, String account) {
    if (count > producers) {
      MemoryBudget.Charge charge =
          byAccount.computeIfAbsent(account, first -> budget.charge(first, MemoryUse.PRODUCERS));
      charge.resize(charge.bytes() + (count - producers) * PRODUCER_BYTES);
    } else if (count < producers) {
      byAccount.values().forEach(charge -> charge.resize(charge.bytes() * count / producers));
      byAccount.values().removeIf(charge -> charge.bytes() == 0);
    }
    producers = count;
  }
}
