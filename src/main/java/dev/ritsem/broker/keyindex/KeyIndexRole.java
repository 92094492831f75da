package dev.ritsem.broker.keyindex;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.replication.extension.PendingAppend;
import dev.ritsem.broker.replication.extension.ReplicaExtension;
import dev.ritsem.broker.replication.extension.RoleExtension;
import dev.ritsem.broker.replication.role.LeaderRole;
import dev.ritsem.wire.calls.KeyRead;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The key index during one role. Every replica keeps the index up to date; a leader also checks
 * appends and answers reads.
 */
final class KeyIndexRole implements RoleExtension {
  /** How often the appends that wait for the index are checked for timeouts. */
  private static final Duration TIMEOUT_CHECK = Duration.ofMillis(100);

  private final ReplicaExtension.Context context;
  private final KeyIndexMemory memory;
  private final KeyIndexTasks tasks;

  /** Null at a follower. */
  private final @Nullable KeyedLeader leader;

  /**
   * Whether an append has used up a slice, so that the next ones wait for a wake-up. A log that has
   * just opened gets all appends that waited for it in one message.
   */
  private boolean isYielding;

  KeyIndexRole(ReplicaExtension.Context context, KeyIndexMemory memory, Executor threads) {
    Log log = context.log();
    LeaderRole leading = context.leader();
    this.context = context;
    this.memory = memory;
    memory.addReplicas(1);
    this.tasks =
        new KeyIndexTasks(
            KeyIndex.of(log),
            log.id().topicId(),
            memory,
            threads,
            context.blockingIo(),
            context.wake());
    this.leader =
        leading == null
            ? null
            : new KeyedLeader(
                log,
                leading,
                tasks,
                new ConditionsReader(threads, context.wake()),
                memory,
                context.clock());
  }

  CompletionStage<KeyLookup> find(KeyRead read, String account) {
    return Objects.requireNonNull(leader).find(read, account);
  }

  @Override
  public boolean takes(PendingAppend append) {
    Objects.requireNonNull(leader).add(append);
    if (!isYielding) {
      long begunNanos = context.clock().nanoTime();
      proceed();
      if (context.clock().nanoTime() - begunNanos >= KeyedLeader.SLICE_NANOS) {
        isYielding = true;
        context.wake().run();
      }
    }
    return true;
  }

  @Override
  public void checkDeletion() {
    throw new WireException(
        ErrorCode.POLICY_VIOLATION, "Records cannot be deleted from a topic with a key index");
  }

  @Override
  public void logChanged() {
    tasks.maintainIfDue();
    if (leader != null && leader.canProceed()) {
      context.wake().run();
    }
  }

  @Override
  public void proceed() {
    isYielding = false;
    if (leader != null) {
      leader.proceed();
      if (leader.hasWork()) {
        context.wake().run();
      }
      if (leader.hasQueuedAppends()) {
        context.wakeAfter().accept(TIMEOUT_CHECK);
      }
    }
    tasks.maintainIfDue();
  }

  @Override
  public void timeReached() {
    if (leader != null) {
      leader.expire();
    }
    proceed();
  }

  @Override
  public boolean isBusy() {
    return leader != null && leader.hasQueuedAppends();
  }

  @Override
  public void end(ErrorCode reason, String message) {
    if (leader != null) {
      leader.close(reason, message);
    }
    tasks.close();
    memory.addReplicas(-1);
  }
}
