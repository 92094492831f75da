package dev.ritsem.client.internal.commit;

import akka.Done;
import akka.stream.stage.AsyncCallback;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.CommitOrder;
import dev.ritsem.client.LateCommitException;
import dev.ritsem.client.internal.StageCalls;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.group.AssignedPartition;
import dev.ritsem.client.internal.group.DeliveredRecord;
import dev.ritsem.client.internal.group.GroupConsumerCore;
import dev.ritsem.client.internal.group.OffsetCommitListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The connection from committers to the stage of their source. */
public final class StageCommitter implements OffsetCommitter {
  private final StageCalls<GroupConsumerCore> stage;
  private final Clock clock;
  private final List<Flusher> flushers = new CopyOnWriteArrayList<>();

  /**
   * A committer for a stage.
   *
   * @param stage runs a function on the core of the stage, and polls it afterwards
   */
  public StageCommitter(AsyncCallback<Consumer<GroupConsumerCore>> stage, Clock clock) {
    this.stage = new StageCalls<>(stage);
    this.clock = clock;
  }

  @Override
  public CompletionStage<Done> commit(List<DeliveredRecord> done, CommitOrder order) {
    List<DeliveredRecord> records = List.copyOf(done);
    return stage.ask((core, settled) ->
        core.done(
            records,
            order == CommitOrder.CUMULATIVE,
            outcome -> settle(records, outcome, settled)));
  }

  private static void settle(
      List<DeliveredRecord> records,
      OffsetCommitListener.Outcome outcome,
      CompletableFuture<Done> settled) {
    if (outcome == OffsetCommitListener.Outcome.COMMITTED) {
      settled.complete(Done.getInstance());
    } else {
      settled.completeExceptionally(
          new LateCommitException(
              "%s records, the first from %s, were committed after their partition had been revoked"
                  .formatted(records.size(), records.get(0).from().partition())));
    }
  }

  @Override
  public CompletionStage<Optional<GroupMemberIdentity>> memberOf(
      Set<AssignedPartition> partitions, int outdated) {
    Set<AssignedPartition> requested = Set.copyOf(partitions);
    return stage.ask(
        (core, answer) -> answer.complete(core.memberOf(requested, outdated, clock.nowMs())));
  }

  @Override
  public void committedElsewhere(List<DeliveredRecord> records) {
    List<DeliveredRecord> committed = List.copyOf(records);
    stage.tell(core -> core.committedElsewhere(committed));
  }

  @Override
  public void addFlusher(Flusher flusher) {
    flushers.add(flusher);
  }

  @Override
  public void removeFlusher(Flusher flusher) {
    flushers.remove(flusher);
  }

  /** Asks committers to send what they have collected; completes when it is on its way here. */
  public CompletionStage<Void> flush() {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (Flusher flusher : flushers) {
      CompletableFuture<Void> sent = new CompletableFuture<>();
      all.add(sent);
      flusher.flush(() -> sent.complete(null));
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Ends the committer with its stage.
   *
   * @param failure of the stage, or null
   */
  public void end(@Nullable RuntimeException failure) {
    stage.end(
        failure != null
            ? failure
            : new IllegalStateException(
                "the source has terminated, and its partitions were revoked"));
  }
}
