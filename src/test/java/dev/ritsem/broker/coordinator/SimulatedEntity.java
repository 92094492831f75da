package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.LeadershipLease;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.MemoryUse;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.coordinator.PendingWrite.Entry;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.wire.transport.BoundedLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The core of one entity for simulations that have their own log, clock and network. Events are
 * encoded and decoded, as in a broker.
 *
 * @param <E> events
 * @param <Q> requests
 * @param <M> the state machine
 */
public final class SimulatedEntity<
    E, Q extends CoordinatorRequest, M extends CoordinatorStateMachine<E, Q>> {
  private final CoordinatorEventFormat<E> format;
  private final StateMachineCore<E, Q, M> core;

  /**
   * A record as it lies in the log.
   *
   * @param value null for a tombstone
   */
  @SuppressWarnings("ArrayRecordComponent") // written once, never compared
  public record Stored(byte[] key, byte @Nullable [] value) {}

  /**
   * What one decision appended.
   *
   * @param number counts the appends of an entity; they are settled in this order
   */
  public record Append(long number, List<Stored> records) {
    public Append {
      records = List.copyOf(records);
    }
  }

  public SimulatedEntity(
      String entityId,
      StateMachineFactory<M> factory,
      CoordinatorEventFormat<E> format,
      Clock clock,
      Consumer<Append> log) {
    this.format = format;
    this.core =
        new StateMachineCore<>(
            entityId,
            factory.create(entityId),
            factory,
            format,
            clock,
            LeadershipLease.ALWAYS,
            new EntityMemory(MemoryBudget.unlimited(), MemoryUse.GROUPS, entityId),
            new BoundedLog(LoggerFactory.getLogger(StateMachineCore.class), clock),
            write -> log.accept(new Append(write.number(), stored(write.entries()))));
  }

  private static List<Stored> stored(List<Entry> entries) {
    return entries.stream().map(entry -> new Stored(entry.key(), entry.value())).toList();
  }

  public M machine() {
    return core.machine();
  }

  /** Takes a record from the log, before {@link #loaded}. */
  public void replay(Stored stored) {
    byte[] value = stored.value();
    E event =
        format.decode(ByteBuffer.wrap(stored.key()), value == null ? null : ByteBuffer.wrap(value));
    if (event != null) {
      core.machine().replay(event, CoordinatorStateMachine.NO_PRODUCER);
    }
  }

  public void loaded(ClusterImage image) {
    core.loaded(image);
  }

  public void handle(Q request) {
    core.handle(request);
  }

  public void topicsChanged(ClusterImage image) {
    core.topicsChanged(image);
  }

  public void timeReached() {
    core.timeReached();
  }

  /** In how many ms to call {@link #timeReached}; {@link Long#MAX_VALUE} if no timer runs. */
  public long nextTimerInMs() {
    long next = core.nextDeadlineMs();
    return next == StateMachineTimers.NEVER ? next : Math.max(0, next - core.monotonicMs());
  }

  public void written(Append append) {
    core.written(append.number(), StateMachineDriver.AT_ONCE);
  }

  public void unknown(Append append, ErrorCode error) {
    core.unknown(append.number(), error);
  }

  /** This append and all that followed it are void. */
  public void refused(Append append, ErrorCode error) {
    core.refused(append.number(), error);
  }

  public void unloaded() {
    core.unloaded();
  }
}
