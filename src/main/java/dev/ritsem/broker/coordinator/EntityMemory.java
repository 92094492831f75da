package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import java.util.Optional;
import java.util.function.Function;

/**
 * The memory of one entity. It belongs to the last client that made the entity grow. The largest
 * admitted growth is charged at once, until the next {@link #resize}, so that entities on other
 * threads do not get the same room while it is built.
 */
final class EntityMemory {
  /** What the runtime holds for every entity. */
  private static final int RUNTIME_BYTES = 600;

  private final MemoryBudget budget;
  private final MemoryUse use;
  private final long fixedBytes;
  private final MemoryBudget.Charge charge;
  private String owner = MemoryBudget.NODE;
  private long machineBytes;
  private long promisedBytes;

  EntityMemory(MemoryBudget budget, MemoryUse use, String entityId) {
    this.budget = budget;
    this.use = use;
    this.fixedBytes = RUNTIME_BYTES + HeapSize.of(entityId);
    this.charge = budget.charge(MemoryBudget.NODE, use);
  }

  /**
   * Checks that a client may add to the entity.
   *
   * @param account for the node's own work, the one that the entity belongs to pays
   * @param exists false if this creates the entity
   * @throws WireException COORDINATOR_NOT_AVAILABLE
   */
  void require(String account, long bytes, boolean exists) {
    Optional<MemoryBudget.Refusal> refusal = promise(account, bytes, exists);
    if (refusal.isPresent()) {
      throw new WireException(ErrorCode.COORDINATOR_NOT_AVAILABLE, refusal.get().message());
    }
  }

  /** Whether the entity may grow. */
  boolean admits(String account, long bytes) {
    return promise(account, bytes, /* exists= */ true).isEmpty();
  }

  private Optional<MemoryBudget.Refusal> promise(String account, long bytes, boolean exists) {
    long more = Math.max(0, bytes - promisedBytes);
    Optional<MemoryBudget.Refusal> refusal =
        ask(
            account,
            payer ->
                exists ? budget.admitGrowth(payer, use, more) : budget.admit(payer, use, more));
    if (refusal.isEmpty()) {
      promisedBytes += more;
      charge.resize(fixedBytes + machineBytes + promisedBytes);
    }
    return refusal;
  }

  /** The same for a small step: see {@link MemoryBudget#admitInUse}. */
  boolean admitsInUse(String account, long bytes) {
    return ask(account, payer -> budget.admitInUse(payer, use, bytes)).isEmpty();
  }

  /** Whether an account has room for something that passes. The entity keeps its owner. */
  boolean hasRoomBriefly(String account, long bytes) {
    return budget.admitInUse(payer(account), use, bytes).isEmpty();
  }

  private String payer(String account) {
    return account.equals(MemoryBudget.NODE) ? owner : account;
  }

  /** Gives the entity to an account, unless that has no room for both the entity and its growth. */
  private Optional<MemoryBudget.Refusal> ask(
      String account, Function<String, Optional<MemoryBudget.Refusal>> admission) {
    String payer = payer(account);
    charge.moveTo(payer);
    Optional<MemoryBudget.Refusal> refusal = admission.apply(payer);
    if (refusal.isEmpty()) {
      owner = payer;
    }
    charge.moveTo(owner);
    return refusal;
  }

  /** The state machine takes so much now. */
  void resize(long bytes) {
    machineBytes = bytes;
    promisedBytes = 0;
    charge.resize(fixedBytes + machineBytes);
  }

  void release() {
    charge.resize(0);
  }
}
