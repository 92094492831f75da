package dev.ritsem.client.internal.sink;

import dev.ritsem.client.RejectedRecord;
import dev.ritsem.client.RejectionPolicy;
import dev.ritsem.client.RejectionPolicy.Decision;
import dev.ritsem.client.RejectionPolicy.ToTopic;
import dev.ritsem.client.internal.metrics.MetricSample;
import dev.ritsem.client.internal.metrics.StreamMetric;
import dev.ritsem.client.internal.producer.PendingProducerBatch;
import dev.ritsem.client.internal.producer.RejectionListener;
import dev.ritsem.wire.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * The rejected records of a stage, and their dead letters: first unsent, then unacknowledged. A
 * rejection is settled when its dead letters are acknowledged.
 */
final class Rejections<K, V> implements RejectionListener {
  private final RejectionPolicy policy;

  /** Dead letters to send, in order; bounded by the buffer of the producer. */
  private final Deque<Pending> unsent = new ArrayDeque<>();

  /** Dead letters without acknowledgement. */
  private final List<Pending> sent = new ArrayList<>();

  /** The number of open dead letters of each rejected batch, or record without a batch. */
  private final Map<Object, Integer> open = new HashMap<>();

  private long tolerated;

  /** A dead letter, with its rejected batch or record. */
  private static final class Pending {
    private final Object of;
    private final DeadLetter letter;
    private @Nullable PendingProducerBatch batch;

    Pending(Object of, DeadLetter letter) {
      this.of = of;
      this.letter = letter;
    }
  }

  /** Asks this policy; null fails the stage with the first rejection. */
  Rejections(@Nullable RejectionPolicy policy) {
    this.policy = policy == null ? RejectionPolicy.stop() : policy;
  }

  /** Asks the policy about a batch. A rejected batch of dead letters always fails the stream. */
  @Override
  public boolean onRejected(PendingProducerBatch batch, ApiException cause) {
    if (sent.stream().anyMatch(pending -> pending.batch != null && holds(pending, batch))) {
      return false;
    }
    RejectedRecord rejection =
        new RejectedRecord(batch.partition().topic(), batch.partition().partition(), cause);
    Decision decision = policy.decide(rejection);
    if (decision instanceof ToTopic to) {
      for (LogRecord record : batch.records()) {
        add(
            batch,
            DeadLetter.of(
                to.topic(),
                rejection,
                record.timestamp(),
                array(record.key()),
                array(record.value()),
                record.headers()));
      }
    }
    if (decision instanceof RejectionPolicy.Stop) {
      return false;
    }
    tolerated += batch.recordCount();
    return true;
  }

  private static boolean holds(Pending pending, PendingProducerBatch batch) {
    return batch.partition().topic().equals(pending.letter.topic());
  }

  /**
   * Asks the policy about a record without a batch.
   *
   * @return the rejected record; null if the stream fails
   */
  @Nullable SentRecord<K, V> reject(
      ProducerRecord<K, V> record, RuntimeException cause, RecordSender<K, V> sender) {
    Decision decision =
        policy.decide(new RejectedRecord(record.topic(), record.partition(), cause));
    if (decision instanceof RejectionPolicy.Stop) {
      return null;
    }
    tolerated++;
    SentRecord<K, V> rejected = SentRecord.rejected(record, cause, this);
    if (decision instanceof ToTopic to) {
      add(rejected, sender.deadLetter(to.topic(), record, cause));
    }
    return rejected;
  }

  private void add(Object of, DeadLetter letter) {
    unsent.add(new Pending(of, letter));
    open.merge(of, 1, Integer::sum);
  }

  void report(MetricSample sample) {
    sample.add(StreamMetric.PRODUCER_RECORDS_REJECTED, tolerated);
  }

  /** The next dead letter to send, or null. */
  @Nullable DeadLetter next() {
    Pending first = unsent.peek();
    return first == null ? null : first.letter;
  }

  /** The next dead letter was added to this batch. */
  void onSent(PendingProducerBatch batch) {
    Pending first = unsent.remove();
    first.batch = batch;
    sent.add(first);
  }

  /** Batches may have been acknowledged. */
  void onProgress() {
    if (sent.isEmpty()) {
      return;
    }
    sent.removeIf(pending -> {
      boolean there = pending.batch != null && pending.batch.isAcknowledged();
      if (there) {
        open.computeIfPresent(pending.of, (of, count) -> count == 1 ? null : count - 1);
      }
      return there;
    });
  }

  /** Whether all dead letters of a rejection are acknowledged. */
  boolean isSettled(Object rejected) {
    return !open.containsKey(rejected);
  }

  /** Whether all dead letters are acknowledged. */
  boolean isEmpty() {
    return open.isEmpty();
  }

  private static byte @Nullable [] array(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.duplicate().get(copy);
    return copy;
  }
}
