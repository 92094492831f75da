package dev.ritsem.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.japi.function.Creator;
import akka.stream.RestartSettings;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.SourceWithContext;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerMessage.CommittableOffset;
import dev.ritsem.client.ConsumerMessage.EndOfPartition;
import dev.ritsem.client.ConsumerMessage.Progress;
import dev.ritsem.client.ConsumerMessage.Received;
import dev.ritsem.client.internal.KafkaClients;
import dev.ritsem.client.internal.RestartingControl;
import dev.ritsem.client.internal.consumer.PartitionEnd;
import dev.ritsem.client.internal.settings.ConsumerKeys;
import dev.ritsem.client.internal.source.ConsumerStage;
import dev.ritsem.client.internal.source.ElementMapper;
import dev.ritsem.client.internal.source.PartitionedStage;
import dev.ritsem.client.internal.source.ShareStage;
import dev.ritsem.client.internal.source.SourceCores;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Sources that read topics. A source fetches up to {@code ritsem.client.prefetch.bytes} ahead of
 * the demand, then waits until downstream consumes records.
 *
 * <p>Every source fails if no broker can be reached for {@code
 * ritsem.client.broker.unavailable.max.ms} ({@link BrokersUnavailableException}), if topics or
 * start offsets are not found within {@code default.api.timeout.ms}, and if a record cannot be
 * deserialized ({@link org.apache.kafka.common.errors.RecordDeserializationException}, which names
 * the record).
 */
public final class Consumer {
  private Consumer() {}

  /**
   * A source of the records of the subscribed partitions, in order within each partition. It
   * commits no offsets: the application stores them, or needs none. It runs indefinitely unless
   * {@link Subscription#stoppingAt} sets an end position.
   */
  public static <K, V> Source<ConsumerRecord<K, V>, Control> plainSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return flat(
        settings,
        SourceCores.planned(subscription, settings.config().client()),
        new ElementMapper.Plain<>(record -> record));
  }

  /**
   * A {@link #plainSource} that also emits the lag with each record, and an element whenever all
   * records of a partition are emitted. With {@code isolation.level=read_committed} the end is the
   * last stable offset.
   */
  public static <K, V> Source<Progress<K, V>, Control> progressSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return flat(
        settings,
        SourceCores.planned(subscription, settings.config().client()),
        new ElementMapper.WithEnds<K, V, Progress<K, V>>(new ProgressElements<>()));
  }

  /**
   * A source that is a member of a consumer group. It emits the records of its assigned partitions,
   * starting at the committed offset, each with an offset to commit with {@link Committer} after
   * processing (at-least-once delivery).
   *
   * <p>When the group revokes a partition, the source stops emitting its records and waits until
   * the emitted records are committed, for at most {@code ritsem.client.drain.timeout.ms}. As long
   * as all members drain in time, no record is processed twice. A member that the group has fenced
   * loses its partitions immediately and joins again.
   *
   * <p>With a subscription to partitions instead of topics, the source reads only those partitions
   * and does not join the group, which only stores the offsets. Each partition starts at the
   * position given in the subscription, or else at the committed offset.
   *
   * <p>In addition to the failures common to all sources, it fails if the group permanently rejects
   * the member (not authorized, group full, instance id in use), if there is no committed offset
   * and {@code auto.offset.reset} is {@code none}, and if an emitted record is never committed
   * ({@link UncommittedRecordException}).
   *
   * @param subscription topics or a pattern, without start or end positions; or partitions
   * @throws IllegalArgumentException if {@code group.id} is missing, or the subscription has a
   *     start or an end for topics
   */
  public static <K, V> Source<CommittableMessage<K, V>, Control> committableSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return flat(
        settings,
        SourceCores.grouped(subscription, settings.config().client(), false),
        new ElementMapper.WithOffset<>(CommittableMessage::new));
  }

  /**
   * A {@link #committableSource} with the offset as the context of each element, for {@link
   * Committer#sinkWithOffsetContext} and {@link Committer#flowWithOffsetContext}.
   */
  public static <K, V>
      SourceWithContext<ConsumerRecord<K, V>, CommittableOffset, Control> sourceWithOffsetContext(
          ConsumerSettings<K, V> settings, Subscription subscription) {
    return committableSource(settings, subscription)
        .asSourceWithContext(CommittableMessage::committableOffset)
        .map(CommittableMessage::record);
  }

  /**
   * A {@link #committableSource} that commits each record before it emits it (at-most-once
   * delivery). A crash loses at most one record. Each record costs a request.
   */
  public static <K, V> Source<ConsumerRecord<K, V>, Control> atMostOnceSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    return flat(
        settings,
        SourceCores.grouped(subscription, settings.config().client(), false),
        new ElementMapper.AfterCommit<>((record, offset) -> record));
  }

  /**
   * A source that is a member of a share group (KIP-932): the members share the records of all
   * partitions, and each record goes to one of them at a time. Every element has to be accepted,
   * released or rejected; {@link Acknowledger} sends that to the group. A record that is not
   * acknowledged before its lock expires is redelivered to any member, and a late acknowledgement
   * fails.
   *
   * <p>The source acquires records when there is demand and its buffer is empty. It acquires
   * between one record and {@code max.poll.records}, depending on how quickly the stream takes
   * them. Records that are still buffered after half of the lock duration are released.
   *
   * <p>When the source completes, it releases the records that it has not emitted. {@link
   * Control#stop} waits for the acknowledgements of emitted records, and {@link Control#shutdown}
   * releases them too. The control has no positions, and cannot pause or seek.
   *
   * <p>It fails like the other sources, and if the group permanently rejects the member. The start
   * position of a new group is a group config ({@code share.auto.offset.reset}).
   *
   * @param subscription topics, without start or end positions
   * @throws IllegalArgumentException if {@code group.id} is missing, or the subscription has a
   *     pattern, partitions, a start or an end
   */
  public static <K, V> Source<ShareMessage<K, V>, Control> shareSource(
      ConsumerSettings<K, V> settings, Subscription subscription) {
    KafkaClients.requireCurrent("A share source");
    return Source.fromGraph(new ShareStage<>(settings.config(), subscription));
  }

  /**
   * A source that emits a separate source for each partition, without committing offsets. With a
   * {@code group.id} it is a member of the group, and partitions are assigned and revoked; without
   * one it reads all partitions of the subscription and can have an end.
   *
   * @see AssignedSource for the lifecycle of a partition source
   */
  public static <K, V>
      Source<Pair<TopicPartition, Source<ConsumerRecord<K, V>, NotUsed>>, Control>
          plainPartitionedSource(ConsumerSettings<K, V> settings, Subscription subscription) {
    boolean member = !settings.get(ConsumerKeys.GROUP_ID).isBlank();
    return pairs(
        partitioned(
            settings,
            member
                ? SourceCores.grouped(subscription, settings.config().client(), false)
                : SourceCores.planned(subscription, settings.config().client()),
            new ElementMapper.Plain<K, V, ConsumerRecord<K, V>>(record -> record),
            Optional.<AssignmentHandler<NotUsed>>empty()));
  }

  /**
   * A {@link #plainPartitionedSource(ConsumerSettings, Subscription) plainPartitionedSource} with a
   * handler that returns the start offset of each assigned partition and is notified before it is
   * revoked. Use it when the application stores offsets together with its results.
   */
  public static <K, V, A>
      Source<AssignedSource<A, ConsumerRecord<K, V>>, Control> plainPartitionedSource(
          ConsumerSettings<K, V> settings,
          Subscription subscription,
          AssignmentHandler<A> handler) {
    return partitioned(
        settings,
        SourceCores.grouped(subscription, settings.config().client(), true),
        new ElementMapper.Plain<>(record -> record),
        Optional.of(handler));
  }

  /**
   * A {@link #committableSource} that emits a separate source for each assigned partition. When a
   * partition is revoked, the source waits only for records that were already emitted.
   *
   * @see AssignedSource for the lifecycle of a partition source
   */
  public static <K, V>
      Source<Pair<TopicPartition, Source<CommittableMessage<K, V>, NotUsed>>, Control>
          committablePartitionedSource(ConsumerSettings<K, V> settings, Subscription subscription) {
    return pairs(
        partitioned(
            settings,
            SourceCores.grouped(subscription, settings.config().client(), false),
            new ElementMapper.WithOffset<K, V, CommittableMessage<K, V>>(CommittableMessage::new),
            Optional.<AssignmentHandler<NotUsed>>empty()));
  }

  /**
   * A {@link #committablePartitionedSource(ConsumerSettings, Subscription)
   * committablePartitionedSource} with a handler that returns the start offset of each assigned
   * partition, attaches a value to its source, and is notified before it is revoked.
   */
  public static <K, V, A>
      Source<AssignedSource<A, CommittableMessage<K, V>>, Control> committablePartitionedSource(
          ConsumerSettings<K, V> settings,
          Subscription subscription,
          AssignmentHandler<A> handler) {
    return partitioned(
        settings,
        SourceCores.grouped(subscription, settings.config().client(), true),
        new ElementMapper.WithOffset<>(CommittableMessage::new),
        Optional.of(handler));
  }

  /**
   * A source that restarts with exponential backoff when it fails. Its control stays the same: it
   * controls the running source, or the next one during a backoff, and paused partitions stay
   * paused. The source is not restarted after it completes or is stopped by its control.
   *
   * @param settings the backoff, and the maximum number of restarts within a period
   * @param sources creates a source, for example {@code () -> Consumer.committableSource(…)}, with
   *     the stages that should restart with it
   */
  public static <E> Source<E, Control> restartingSource(
      RestartSettings settings, Creator<Source<E, Control>> sources) {
    return RestartingControl.source(settings, sources);
  }

  private static <K, V, E> Source<E, Control> flat(
      ConsumerSettings<K, V> settings, SourceCores cores, ElementMapper<K, V, E> mapper) {
    return Source.fromGraph(new ConsumerStage<>(settings.config(), cores, mapper));
  }

  private static <K, V, A, E> Source<AssignedSource<A, E>, Control> partitioned(
      ConsumerSettings<K, V> settings,
      SourceCores cores,
      ElementMapper<K, V, E> mapper,
      Optional<AssignmentHandler<A>> handler) {
    return Source.fromGraph(new PartitionedStage<>(settings.config(), cores, mapper, handler));
  }

  private static <A, E> Source<Pair<TopicPartition, Source<E, NotUsed>>, Control> pairs(
      Source<AssignedSource<A, E>, Control> partitions) {
    return partitions.map(assigned -> Pair.create(assigned.partition(), assigned.source()));
  }

  private static final class ProgressElements<K, V>
      implements ElementMapper.Progress<K, V, Progress<K, V>> {
    @Override
    public Progress<K, V> record(ConsumerRecord<K, V> record, long lag) {
      return new Received<>(record, lag);
    }

    @Override
    public Progress<K, V> end(PartitionEnd end) {
      return new EndOfPartition<>(end.partition(), end.offset());
    }
  }
}
