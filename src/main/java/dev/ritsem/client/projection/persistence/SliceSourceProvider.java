package dev.ritsem.client.projection.persistence;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.persistence.Persistence;
import akka.persistence.query.Offset;
import akka.persistence.query.TimestampOffset;
import akka.persistence.query.typed.EventEnvelope;
import akka.projection.Projection;
import akka.projection.javadsl.SourceProvider;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.internal.persistence.SliceFeed;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * A source provider that feeds an Akka projection with the events of one entity type from Ritsem's
 * journal, like {@code EventSourcedProvider.eventsBySlices}. It can also start at a time, continue
 * projections with other slice ranges, and report its lag. Immutable.
 *
 * @param <E> type of the events
 */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
public final class SliceSourceProvider<E> extends SourceProvider<Offset, EventEnvelope<E>> {
  private final ActorSystem<?> system;
  private final SliceFeed feed;
  private final Pair<Integer, Integer> slices;
  private final Source<Offset, NotUsed> earlierOffsets;
  private final Optional<String> lagGroup;

  /**
   * Creates the projection of a slice range. Its ID must depend on the range.
   *
   * @param <E> type of the events
   */
  @FunctionalInterface
  public interface ProjectionFactory<E> {
    Projection<EventEnvelope<E>> create(
        Pair<Integer, Integer> slices, SourceProvider<Offset, EventEnvelope<E>> provider);
  }

  private SliceSourceProvider(
      ActorSystem<?> system,
      SliceFeed feed,
      Pair<Integer, Integer> slices,
      Source<Offset, NotUsed> earlierOffsets,
      Optional<String> lagGroup) {
    this.system = system;
    this.feed = feed;
    this.slices = slices;
    this.earlierOffsets = earlierOffsets;
    this.lagGroup = lagGroup;
  }

  /**
   * Creates a provider, whose projection begins with the first event.
   *
   * @param pluginId usually {@code RitsemReadJournal.IDENTIFIER}
   * @param slices an inclusive range, as from {@code sliceRanges}
   */
  public static <E> SliceSourceProvider<E> create(
      ActorSystem<?> system, String pluginId, String entityType, Pair<Integer, Integer> slices) {
    SliceFeed feed =
        new SliceFeed(
            system.classicSystem(), pluginId, entityType, slices.first(), slices.second());
    return new SliceSourceProvider<>(system, feed, slices, Source.empty(), Optional.empty());
  }

  /**
   * Returns a copy that begins with the events written at this time, unless an offset is stored.
   */
  public SliceSourceProvider<E> startingAt(Instant time) {
    return with(
        Source.single(
            TimestampOffset.apply(time, scala.collection.immutable.Map$.MODULE$.empty())));
  }

  /**
   * Returns a copy that skips the events which the projections of another number of ranges have
   * processed. Those must be stopped for good, but not paused. To read their offsets, the provider
   * runs them without events for a moment, at each start.
   */
  public SliceSourceProvider<E> continuing(int ranges, ProjectionFactory<E> projections) {
    return with(
        Source.from(Persistence.get(system).getSliceRanges(ranges))
            .filter(old -> old.first() <= slices.second() && slices.first() <= old.second())
            .mapAsync(
                1,
                old ->
                    OffsetProbe.<Offset, EventEnvelope<E>>read(
                        system, probe -> projections.create(old, probe)))
            .mapConcat(offset -> offset.stream().toList()));
  }

  private SliceSourceProvider<E> with(Source<Offset, NotUsed> offsets) {
    return new SliceSourceProvider<>(
        system, feed, slices, earlierOffsets.concatLazy(offsets), lagGroup);
  }

  /**
   * Returns a copy that commits the projection's position to a consumer group every five seconds,
   * so that every tool for consumer lag shows it. The projection never resumes from there.
   *
   * @param group one for each slice range; the application needs the {@code Read} ACL on it
   */
  public SliceSourceProvider<E> reportingLagAs(String group) {
    return new SliceSourceProvider<>(system, feed, slices, earlierOffsets, Optional.of(group));
  }

  /** Returns the events after the stored offset. */
  @Override
  public CompletionStage<Source<EventEnvelope<E>, NotUsed>> source(
      Supplier<CompletionStage<Optional<Offset>>> storedOffset) {
    return Source.completionStage(storedOffset.get())
        .mapConcat(offset -> offset.stream().toList())
        .concatLazy(earlierOffsets)
        .runWith(Sink.seq(), system)
        .thenCompose(offsets -> feed.after(offsets, storedOffset, lagGroup));
  }

  /** Returns the envelope's offset. */
  @Override
  public Offset extractOffset(EventEnvelope<E> envelope) {
    return envelope.offset();
  }

  /** Returns the event's timestamp, in milliseconds since the epoch. */
  @Override
  public long extractCreationTime(EventEnvelope<E> envelope) {
    return envelope.timestamp();
  }
}
