package dev.ritsem.client;

import akka.Done;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The elements of the sources in {@link Consumer}, and what {@link Committer} takes. */
public final class ConsumerMessage {
  private ConsumerMessage() {}

  /**
   * A record with the offset to commit after processing it.
   *
   * @param <K> type of the key
   * @param <V> type of the value
   */
  public record CommittableMessage<K, V>(
      ConsumerRecord<K, V> record, CommittableOffset committableOffset) {}

  /**
   * An element of {@link Consumer#progressSource}: a record, or the end of a partition.
   *
   * @param <K> type of the key
   * @param <V> type of the value
   */
  public sealed interface Progress<K, V> {
    /** The partition of the record, or the one whose end is reached. */
    TopicPartition partition();
  }

  /**
   * A record with the lag of its partition.
   *
   * @param lag records of the partition after this one, as of the last fetch response
   */
  public record Received<K, V>(ConsumerRecord<K, V> record, long lag) implements Progress<K, V> {
    @Override
    public TopicPartition partition() {
      return new TopicPartition(record.topic(), record.partition());
    }
  }

  /**
   * The end of a partition: all its records are emitted. Emitted again after further records.
   *
   * @param offset the offset that the next record will have
   */
  public record EndOfPartition<K, V>(TopicPartition partition, long offset)
      implements Progress<K, V> {}

  /** An offset or several, to be handed to {@link Committer} when the records are processed. */
  public sealed interface Committable permits CommittableOffset, CommittableBatch, CommittablePart {
    /** The offsets of single records that are committed with it. */
    List<CommittableOffset> offsets();
  }

  /** Several offsets that are committed as one. Created by {@link #batch}. */
  public static final class CommittableBatch implements Committable {
    private final List<CommittableOffset> offsets;

    private CommittableBatch(List<CommittableOffset> offsets) {
      this.offsets = offsets;
    }

    @Override
    public List<CommittableOffset> offsets() {
      return offsets;
    }

    @Override
    public String toString() {
      return offsets.toString();
    }
  }

  /** The offsets of several records that were combined into one element. */
  public static CommittableBatch batch(Collection<? extends Committable> committables) {
    return new CommittableBatch(
        committables.stream().flatMap(several -> several.offsets().stream()).toList());
  }

  /**
   * A part of a record from which several elements were made. The record is committed with its last
   * part. Created by {@link CommittableOffset#parts}.
   */
  public static final class CommittablePart implements Committable {
    private final CommittableOffset whole;
    private final AtomicInteger left;
    private final AtomicBoolean done = new AtomicBoolean();

    private CommittablePart(CommittableOffset whole, AtomicInteger left) {
      this.whole = whole;
      this.left = left;
    }

    CommittableOffset whole() {
      return whole;
    }

    /** The record if all its other parts were committed before; otherwise nothing. */
    @Override
    public List<CommittableOffset> offsets() {
      boolean last = done.compareAndSet(false, true) && left.decrementAndGet() == 0;
      return last ? List.of(whole) : List.of();
    }

    @Override
    public String toString() {
      return "part of " + whole;
    }
  }

  /**
   * A record's group, partition and offset.
   *
   * @param offset that of the record itself, not of the next one
   */
  public record PartitionOffset(String groupId, TopicPartition partition, long offset) {}

  /**
   * The offset of one record, to be committed after processing it. Only the sources of {@link
   * Consumer} create offsets that can be committed; a committer fails on any other implementation.
   */
  public non-sealed interface CommittableOffset extends Committable {
    /** The record's group, partition and offset. */
    PartitionOffset partitionOffset();

    /**
     * Commits this record alone, in {@link CommitOrder#CONTIGUOUS contiguous} order. Streams use
     * {@link Committer}, which commits many at a time.
     *
     * @return fails with a {@link LateCommitException} if the partition was revoked before
     */
    CompletionStage<Done> commit();

    /** The size of the stored key and value. */
    int sizeInBytes();

    @Override
    default List<CommittableOffset> offsets() {
      return List.of(this);
    }

    /**
     * Parts of this offset, one for each of the elements that are made of the record. The record is
     * committed when all parts are.
     *
     * @param count the number of elements, at least 1
     */
    default List<CommittablePart> parts(int count) {
      if (count < 1) {
        throw new IllegalArgumentException(
            "a record must have at least one part, but got " + count);
      }
      AtomicInteger left = new AtomicInteger(count);
      return IntStream.range(0, count).mapToObj(i -> new CommittablePart(this, left)).toList();
    }
  }
}
