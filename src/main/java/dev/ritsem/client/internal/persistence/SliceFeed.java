package dev.ritsem.client.internal.persistence;

import akka.Done;
import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import akka.persistence.query.Offset;
import akka.persistence.query.typed.EventEnvelope;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.client.Admin;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.admin.OffsetQuery;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The source of a projection by slices, which can report its lag. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
public final class SliceFeed {
  private static final Logger LOG = LoggerFactory.getLogger(SliceFeed.class);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  private final ActorSystem system;
  private final SliceQuery query;

  /**
   * How far the source has come.
   *
   * @param emitted the offset of the last event, which the projection stores when it is done
   */
  private record Position(SliceOffset read, SliceOffset emitted) {}

  public SliceFeed(
      ActorSystem system, String pluginId, String entityType, int minSlice, int maxSlice) {
    this.system = system;
    this.query =
        new SliceQuery(
            system,
            JournalConnections.of(system).forPlugin(pluginId),
            entityType,
            minSlice,
            maxSlice);
  }

  /**
   * The events after the furthest of some offsets.
   *
   * @param lagGroup receives the position that the projection has stored
   */
  public <E> CompletionStage<Source<EventEnvelope<E>, NotUsed>> after(
      List<Offset> offsets,
      Supplier<CompletionStage<Optional<Offset>>> stored,
      Optional<String> lagGroup) {
    return query.start(offsets).thenApply(start -> events(start, stored, lagGroup));
  }

  private <E> Source<EventEnvelope<E>, NotUsed> events(
      SliceQuery.Start start,
      Supplier<CompletionStage<Optional<Offset>>> stored,
      Optional<String> lagGroup) {
    AtomicReference<Position> position =
        new AtomicReference<>(new Position(start.offset(), start.offset()));
    return query
        .steps(start, StopAt.never())
        .mapConcat(step -> {
          List<EventEnvelope<E>> events = query.envelopes(step);
          position.updateAndGet(
              last -> new Position(step.after(), events.isEmpty() ? last.emitted() : step.after()));
          return events;
        })
        .watchTermination((unused, ended) -> {
          lagGroup.ifPresent(group -> report(group, start, position::get, stored, ended));
          return unused;
        });
  }

  private void report(
      String group,
      SliceQuery.Start start,
      Supplier<Position> position,
      Supplier<CompletionStage<Optional<Offset>>> stored,
      CompletionStage<Done> ended) {
    Admin admin = Admin.create(query.journal().config().admin(), system);
    Cancellable ticks =
        Source.tick(Duration.ZERO, REPORT_INTERVAL, group)
            .map(tick -> position.get())
            .mapAsync(
                1,
                now ->
                    stored
                        .get()
                        .thenApply(offset -> processed(now, start, offset))
                        .thenCompose(own -> withOtherPartitions(own, start.layout(), admin))
                        .thenCompose(offsets -> admin.alterConsumerGroupOffsets(group, offsets))
                        .exceptionally(failure -> {
                          LOG.warn(
                              "Cannot report the lag of {}: {}",
                              group,
                              CompletionCause.of(failure).toString());
                          return Done.getInstance();
                        }))
            .to(Sink.onComplete(done -> admin.close()))
            .run(system);
    Callbacks.onComplete(ended, (done, failure) -> ticks.cancel());
  }

  /** Once the projection has stored its last event, the records of other entities are no lag. */
  private static Map<TopicPartition, OffsetAndMetadata> processed(
      Position position, SliceQuery.Start start, Optional<Offset> stored) {
    JournalLayout layout = start.layout();
    SliceOffset done =
        stored
            .map(offset -> start.offset().atLeast((SliceOffset) offset, layout))
            .orElse(start.offset());
    boolean isIdle = done.equals(done.atLeast(position.emitted(), layout));
    return (isIdle ? done.atLeast(position.read(), layout) : done)
        .in(layout).entrySet().stream()
            .collect(
                Collectors.toMap(Map.Entry::getKey, one -> new OffsetAndMetadata(one.getValue())));
  }

  /**
   * Tools count a partition without an offset as unread, so those of other ranges get their end.
   */
  private static CompletionStage<Map<TopicPartition, OffsetAndMetadata>> withOtherPartitions(
      Map<TopicPartition, OffsetAndMetadata> own, JournalLayout layout, Admin admin) {
    Map<TopicPartition, OffsetQuery> others =
        IntStream.range(0, layout.partitions())
            .mapToObj(number -> new TopicPartition(layout.topic(), number))
            .filter(partition -> !own.containsKey(partition))
            .collect(Collectors.toMap(partition -> partition, _ -> OffsetQuery.latest()));
    return admin
        .listOffsets(others)
        .thenApply(ends -> {
          Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>(own);
          ends.forEach((partition, end) -> all.put(partition, new OffsetAndMetadata(end.offset())));
          return all;
        });
  }
}
