package dev.ritsem.broker.registry;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.CoordinatorStateMachine;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.registry.RegistryEvent.SchemaRemoved;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The registry as the state machine of a coordinator. Requests bring their decisions; the whole
 * state is one value.
 */
public final class RegistryStateMachine
    implements CoordinatorStateMachine<RegistryEvent, RegistryRequest<?>> {
  /** The one entity of the topic. The hash of this name is 0, and so is its partition. */
  static final String ENTITY = "";

  private final long sizeMax;
  private final BooleanSupplier isMirror;
  private RegistryState state = RegistryState.EMPTY;

  /**
   * @param sizeMax of all schemas that clients may write to the topic, in bytes. It is more than
   *     the registry itself accepts
   * @param isMirror whether a link copies the topic, so that nothing can be written
   */
  public RegistryStateMachine(long sizeMax, BooleanSupplier isMirror) {
    this.isMirror = isMirror;
    this.sizeMax = sizeMax;
  }

  @Override
  public void handle(
      RegistryRequest<?> request, long nowMs, StateMachineOutput<RegistryEvent> output) {
    decide(request, output);
  }

  private <R> void decide(RegistryRequest<R> request, StateMachineOutput<RegistryEvent> output) {
    RegistryDecision<R> decision;
    try {
      decision = request.decide().apply(state);
      if (!decision.events().isEmpty() && isMirror.getAsBoolean()) {
        throw RegistryException.notPermitted(
            "The registry is read-only, because a link copies it from another cluster.");
      }
      requireRoomInBatch(decision.events(), output);
    } catch (RegistryException fault) {
      output.answer(request.reply(), CompletableFuture.failedFuture(fault));
      return;
    }
    decision.events().forEach(output::append);
    output.answer(request.reply(), CompletableFuture.completedFuture(decision.response()));
  }

  /** All records of a decision are in one batch. The log's refusal would not tell the reason. */
  private static void requireRoomInBatch(
      List<RegistryEvent> events, StateMachineOutput<RegistryEvent> output) {
    long bytes = 0;
    for (RegistryEvent event : events) {
      bytes += RegistryRecordFormat.sizeInBytes(event);
      if (!output.fitsBatch(events.size(), bytes)) {
        throw RegistryException.tooLarge(whyTooLarge(event, events));
      }
    }
  }

  /** Each removed version takes a record. */
  private static String whyTooLarge(RegistryEvent exceeding, List<RegistryEvent> events) {
    if (events.stream().filter(SchemaRemoved.class::isInstance).count() > 1) {
      return "The subject has too many soft-deleted versions to remove them at once: permanently delete versions one by one, then try again.";
    }
    return String.format(
        Locale.ROOT,
        "Nothing was stored: the change takes a record of %,d bytes, which does not fit into a batch of topic %s (max.message.bytes). A schema's record includes its metadata and rules, also inherited ones.",
        RegistryRecordFormat.sizeInBytes(exceeding),
        NodeRegistry.TOPIC);
  }

  @Override
  public void replay(RegistryEvent event, long producerId) {
    state = state.with(event);
    if (state.sizeInBytes() > sizeMax) {
      // Without the registry, but not out of memory.
      throw new IllegalStateException(
          String.format(
              Locale.ROOT,
              "the schemas in topic %s exceed %,d bytes: delete records from the topic, or increase the nodes' heap size",
              NodeRegistry.TOPIC,
              sizeMax));
    }
  }

  @Override
  public Object savepoint() {
    return state;
  }

  @Override
  public void rollBack(
      Object savepoint, ErrorCode error, long nowMs, StateMachineOutput<RegistryEvent> output) {
    state = (RegistryState) savepoint;
  }

  @Override
  public long heapBytes() {
    return state.sizeInBytes();
  }

  @Override
  public boolean isEmpty() {
    return state.isEmpty();
  }

  /** There is only one, so nothing is gained by forgetting it during a load. */
  @Override
  public boolean isBlank() {
    return false;
  }

  /** Corrects some keys at a time. */
  @Override
  public void timer(String name, long nowMs, StateMachineOutput<RegistryEvent> output) {
    KeySpelling.correct(state).forEach(output::append);
    correctKeys(output);
  }

  private void correctKeys(StateMachineOutput<RegistryEvent> output) {
    if (state.respelled().size() > 0 && !isMirror.getAsBoolean()) {
      output.schedule("keys", 0);
    }
  }

  /** Other registries write without transactions; a copy with them is complete when it is used. */
  @Override
  public void transactionEnded(long producerId, boolean committed) {}

  @Override
  public void loaded(long nowMs, StateMachineOutput<RegistryEvent> output) {
    correctKeys(output);
  }

  /** Schemas stay when their topics go, because records may be elsewhere. */
  @Override
  public void topicsChanged(
      ClusterImage image, long nowMs, StateMachineOutput<RegistryEvent> output) {}

  /** No request waits here. */
  @Override
  public void unloaded() {}
}
