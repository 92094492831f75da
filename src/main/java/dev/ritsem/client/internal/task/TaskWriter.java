package dev.ritsem.client.internal.task;

import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.cluster.ClientCore;
import dev.ritsem.client.internal.cluster.GroupMemberIdentity;
import dev.ritsem.client.internal.cluster.MetadataCore;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.state.RawRecord;
import dev.ritsem.client.internal.store.StoreChanges;
import dev.ritsem.client.internal.transaction.TransactionOffsets;
import dev.ritsem.client.internal.transaction.TransactionalProducerCore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The transactional producer of one owner of a task. It writes and commits one complete transaction
 * at a time.
 */
final class TaskWriter extends CompositeCore {
  private final CoreFactory cores;
  private final String changelog;
  private final int partition;
  private final TransactionalProducerCore transactions;
  private final Queue<RawRecord> unsent = new ArrayDeque<>();
  private Map<TopicIdPartition, Long> offsets = Map.of();
  private Map<TopicIdPartition, String> offsetMetadata = Map.of();
  private GroupMemberIdentity member;
  private @Nullable PendingProducerBatch lastBatch;
  private int lastIndex;
  private long blockedUntilMs;

  TaskWriter(CoreFactory cores, int partition, GroupMemberIdentity member, long nowMs) {
    this.cores = cores;
    this.changelog = cores.topics().changelog();
    this.partition = partition;
    this.member = member;
    this.transactions = cores.transactionalProducer(partition, nowMs);
    metadata().want(changelog);
    cores.topics().outputs().forEach(metadata()::want);
  }

  MetadataCore metadata() {
    return transactions.producer().metadata();
  }

  void renew(GroupMemberIdentity current) {
    member = current;
  }

  /** Whether earlier owners are fenced and everything written so far is committed. */
  boolean isIdle() {
    return transactions.isReady() && unsent.isEmpty();
  }

  /** Whether a transaction is open, or is being committed or aborted. */
  boolean isWriting() {
    return !unsent.isEmpty() || !transactions.takesRecords();
  }

  /** Starts a transaction with at least one change; only while {@link #isIdle}. */
  void write(
      List<RawRecord> output,
      StoreChanges changes,
      Map<TopicIdPartition, Long> consumed,
      Map<TopicIdPartition, String> metadata,
      long nowMs) {
    unsent.addAll(output);
    changes.forEach((key, value) ->
        unsent.add(new RawRecord(changelog, partition, key, value, nowMs, List.of())));
    offsets = consumed;
    offsetMetadata = metadata;
    blockedUntilMs = Clock.later(nowMs, cores.maxBlockMs());
  }

  /** The changelog offset of the last committed change. */
  long lastOffset() {
    return Objects.requireNonNull(lastBatch).offset(lastIndex);
  }

  /** Gives up a commit that is waiting for a new member epoch, which will not come. */
  void onRevoked(long nowMs) {
    if (member.equals(transactions.staleMember())) {
      abort(new ApiException("The task was revoked during a commit"), nowMs);
    }
  }

  void abort(RuntimeException cause, long nowMs) {
    unsent.clear();
    transactions.abort(cause, nowMs);
  }

  /** The reason why this writer has ended, once its transaction is aborted. */
  @Nullable RuntimeException failure() {
    return transactions.isEnded() ? transactions.failure() : null;
  }

  @Override
  public void report(MetricSample sample) {
    transactions.report(sample);
  }

  @Override
  void advance(long nowMs, Consumer<ClientCore> poll) {
    try {
      while (!unsent.isEmpty()
          && transactions.isReady()
          && transactions.producer().hasRoom()
          && append(unsent.element(), nowMs)) {
        unsent.remove();
        if (unsent.isEmpty()) {
          transactions.commit(
              List.of(new TransactionOffsets(member, offsets, offsetMetadata)), nowMs);
        }
      }
    } catch (RecordTooLargeException e) {
      abort(
          new RecordTooLargeException(
              "Cannot write to %s. %s".formatted(unsent.element().topic(), e.getMessage())),
          nowMs);
    } catch (ApiException e) {
      abort(e, nowMs);
    }
    GroupMemberIdentity stale = transactions.staleMember();
    if (stale != null && !stale.equals(member)) {
      transactions.renew(member);
    }
    poll.accept(transactions);
  }

  private boolean append(RawRecord record, long nowMs) {
    PendingProducerBatch batch =
        transactions
            .producer()
            .append(
                record.topic(),
                record.partition(),
                record.timestampMs(),
                record.key(),
                record.value(),
                record.headers(),
                nowMs);
    if (batch == null) {
      if (nowMs >= blockedUntilMs) {
        throw new TimeoutException(
            "The topic %s was not found within %s ms"
                .formatted(record.topic(), cores.maxBlockMs()));
      }
      return false;
    }
    lastBatch = batch;
    lastIndex = batch.recordCount() - 1;
    return true;
  }
}
