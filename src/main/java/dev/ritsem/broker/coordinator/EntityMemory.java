package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import java.util.Optional;

/** The memory of one entity. It belongs to the last client that made the entity grow. */
final class EntityMemory {
  /** What the runtime holds for an entity, with its timers. */
  private static final int RUNTIME_BYTES = 600;

  private final MemoryBudget budget;
  private final MemoryUse use;
  private final long fixedBytes;
  private final MemoryBudget.Charge charge;
  private String owner = MemoryBudget.NODE;

  EntityMemory(MemoryBudget budget, MemoryUse use, String entityId) {
    this.budget = budget;
    this.use = use;
    this.fixedBytes = RUNTIME_BYTES + HeapSize.of(entityId);
    this.charge = budget.charge(MemoryBudget.NODE, use);
  }

  /**
   * Checks that a client may add to the entity.
   *
   * @throws WireException COORDINATOR_NOT_AVAILABLE
   */
  void require(String account, long bytes) {
    Optional<MemoryBudget.Refusal> refusal = admit(account, bytes);
    if (refusal.isPresent()) {
      throw new WireException(ErrorCode.COORDINATOR_NOT_AVAILABLE, refusal.get().message());
    }
  }

  /**
   * Whether the entity may grow.
   *
   * @param account for the node's own work, the one that the entity belongs to pays
   */
  boolean admits(String account, long bytes) {
    return admit(payer(account), bytes).isEmpty();
  }

  /** The same for a small step: see {@link MemoryBudget#admitInUse}. */
  boolean admitsInUse(String account, long bytes) {
    String payer = payer(account);
    return owned(payer, budget.admitInUse(payer, use, bytes)).isEmpty();
  }

  private String payer(String account) {
    return account.equals(MemoryBudget.NODE) ? owner : account;
  }

  private Optional<MemoryBudget.Refusal> admit(String account, long bytes) {
    return owned(account, budget.admit(account, use, bytes));
  }

  /** Gives the entity to an account, unless that was refused. */
  private Optional<MemoryBudget.Refusal> owned(
      String account, Optional<MemoryBudget.Refusal> refusal) {
    if (refusal.isEmpty() && !account.equals(MemoryBudget.NODE)) {
      owner = account;
      charge.moveTo(account);
    }
    return refusal;
  }

  /** The state machine takes so much now. */
  void resize(long machineBytes) {
    charge.resize(fixedBytes + machineBytes);
  }

  void release() {
    charge.resize(0);
  }
}
