package dev.ritsem.node.internal.assembly;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.LocalUserCall;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.errors.DisconnectException;

/**
 * The envelopes that a node has sent to itself and that wait for an event loop. An envelope can
 * contain any request, and its sender may have ended by now. So it is charged while it waits, and
 * the user that has used the least time is next. Thread-safe.
 */
final class EnvelopeTurns {
  private static final long ALLOWANCE_BYTES = 4 << 20;

  private final SharedBudget<String> memory;
  private final Clock clock;
  private final Map<ScheduledExecutorService, FairExecutor> turns = new ConcurrentHashMap<>();

  /**
   * What may wait however much else its users hold. Without it, a large request that was admitted
   * would fail for its own charge.
   */
  private final SharedBudget<String> allowance = new SharedBudget<>(ALLOWANCE_BYTES);

  EnvelopeTurns(SharedBudget<String> memory, Clock clock) {
    this.memory = memory;
    this.clock = clock;
  }

  /**
   * Dispatches a call in its turn.
   *
   * @return drops the call, or returns false if it has begun
   * @throws DisconnectException if the user has no memory left
   */
  BooleanSupplier add(LocalUserCall call, Runnable dispatch) {
    Runnable release = charge(call.account(), call.bytes());
    FairExecutor.Place place =
        turns
            .computeIfAbsent(
                call.eventLoop(), loop -> FairExecutor.leastUsedFirst(loop, 1, clock::nanoTime))
            .place(call.account());
    place.execute(() -> {
      release.run();
      dispatch.run();
    });
    return () -> {
      release.run();
      return place.leave();
    };
  }

  /** Returns what releases the charge. */
  private Runnable charge(String user, long bytes) {
    SharedBudget<String>.Claim claim = memory.tryPin(user, bytes);
    if (claim != null) {
      return claim::release;
    }
    SharedBudget<String>.Claim allowed = allowance.tryPin(user, bytes);
    if (allowed == null) {
      throw new DisconnectException("This node has no memory for more requests of this user");
    }
    SharedBudget<String>.Claim beyond = memory.pin(user, bytes);
    return () -> {
      allowed.release();
      beyond.release();
    };
  }
}
