package dev.ritsem.broker.coordinator.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.coordinator.Coordinators;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.share.ShareStateRequest.RewriteShareState;
import dev.ritsem.broker.log.read.LogView;
import dev.ritsem.broker.replication.DeleteRecordsResult;
import dev.ritsem.broker.replication.Partition;
import dev.ritsem.broker.replication.Replicas;
import dev.ritsem.broker.replication.Role;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes old records of {@code __share_group_state}, which is not compacted. Where the log has
 * grown, all share partitions in it write their whole state again; then the records before are
 * deleted. The log itself says which share partitions these are: coordinators that are starting or
 * ending could miss some, whose state would then be lost.
 */
public final class ShareStatePruning implements Runnable {
  private static final Logger logger = LoggerFactory.getLogger(ShareStatePruning.class);

  /** A log with fewer records is left alone. */
  static final int RECORDS_MIN = 1_000;

  /** Records for each share partition that are worth keeping. */
  private static final int RECORDS_PER_STATE = 10;

  /** Coordinators refuse requests if too many wait, or too many bytes. */
  private static final int REWRITES_MAX = 100;

  private static final CompletionStage<Void> NOTHING = CompletableFuture.allOf();

  private final Coordinators<ShareStateRequest, ShareStateMachine> states;
  private final Function<LogView, Set<String>> stored;
  private final Replicas replicas;
  private final ShareCoordinatorMetrics metrics;
  private final Executor blockingIo;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /**
   * @param stored reads the share partitions with state in a log, up to its high watermark
   */
  public ShareStatePruning(
      Coordinators<ShareStateRequest, ShareStateMachine> states,
      Function<LogView, Set<String>> stored,
      Replicas replicas,
      ShareCoordinatorMetrics metrics,
      Executor blockingIo) {
    this.states = states;
    this.stored = stored;
    this.replicas = replicas;
    this.metrics = metrics;
    this.blockingIo = blockingIo;
  }

  /** Looks at all partitions that this broker leads. Called regularly; does not block. */
  @Override
  public void run() {
    if (isRunning.compareAndSet(false, true)) {
      Callbacks.onComplete(
          CompletableFuture.supplyAsync(this::led, blockingIo).thenCompose(this::pruneInTurn),
          (done, fault) -> {
            isRunning.set(false);
            if (fault != null) {
              logger.warn("Failed to prune old share state; retrying later", fault);
            }
          });
    }
  }

  private List<? extends Partition> led() {
    return replicas.all().stream()
        .filter(one -> one.id().topic().equals(ShareCoordinatorSettings.TOPIC_NAME))
        .filter(one -> one.view().role() == Role.LEADER)
        .toList();
  }

  private CompletionStage<Void> pruneInTurn(List<? extends Partition> partitions) {
    CompletionStage<Void> all = NOTHING;
    for (Partition partition : partitions) {
      all = all.thenComposeAsync(done -> prune(partition), blockingIo);
    }
    return all;
  }

  private CompletionStage<Void> prune(Partition partition) {
    LogView log = partition.view().log();
    if (log == null || log.highWatermark() - log.logStartOffset() < RECORDS_MIN) {
      return NOTHING;
    }
    Set<String> keys = stored.apply(log);
    long end = log.highWatermark();
    if (end - log.logStartOffset() < (long) RECORDS_PER_STATE * keys.size()) {
      return NOTHING;
    }
    return rewrite(keys.iterator())
        .thenAccept(isWhole -> {
          // Otherwise the records stay until the next time.
          if (isWhole) {
            delete(partition, end);
          }
        });
  }

  /**
   * Rewrites a few states at a time, until one is refused. Completes with whether all are written.
   */
  private CompletionStage<Boolean> rewrite(Iterator<String> keys) {
    CompletionStage<Boolean> some = CompletableFuture.completedFuture(true);
    for (int i = 0; i < REWRITES_MAX && keys.hasNext(); i++) {
      some = some.thenCombine(rewrite(keys.next()), Boolean::logicalAnd);
    }
    return some.thenComposeAsync(
        isWhole ->
            isWhole && keys.hasNext() ? rewrite(keys) : CompletableFuture.completedFuture(isWhole),
        blockingIo);
  }

  private CompletionStage<Boolean> rewrite(String key) {
    CompletableFuture<Boolean> isWritten = new CompletableFuture<>();
    states.tell(
        new RewriteShareState(
            SharePartitionKey.parse(key),
            new ResponseCallback<>() {
              @Override
              public void send(ErrorCode response) {
                isWritten.complete(response == ErrorCode.NONE);
              }

              @Override
              public void refuse(ErrorCode error, @Nullable String message) {
                isWritten.complete(false);
              }
            }));
    return isWritten;
  }

  private void delete(Partition partition, long before) {
    CompletionStage<DeleteRecordsResult> deleted = partition.deleteRecords(before);
    Callbacks.logFailure(
        deleted.thenAccept(result -> {
          logger.debug(
              "{}: deleted the records before offset {}: {}",
              partition.id().topicPartition(),
              before,
              result.error());
          if (result.error() == ErrorCode.NONE) {
            metrics.pruned(partition.id().partition(), before);
          }
        }));
  }
}
