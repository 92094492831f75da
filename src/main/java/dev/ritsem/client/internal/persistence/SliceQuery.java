package dev.ritsem.client.internal.persistence;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.japi.Pair;
import akka.persistence.PersistentRepr;
import akka.persistence.query.Offset;
import akka.persistence.query.TimestampOffset;
import akka.persistence.query.typed.EventEnvelope;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Admin;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.StopAt;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.admin.OffsetQuery;
import dev.ritsem.client.internal.persistence.SliceOffset.LastRead;
import dev.ritsem.client.internal.persistence.SliceOffset.Span;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.calls.Original;
import dev.ritsem.wire.protocol.WireIds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import scala.Option;

/** A query of the events of one entity type in a range of slices. It reads with a consumer. */
@SuppressWarnings("serial") // Akka's function types are serializable, but never serialized.
record SliceQuery(
    ActorSystem system, JournalConnection journal, String entityType, int minSlice, int maxSlice) {
  SliceQuery {
    if (minSlice < 0 || minSlice > maxSlice || maxSlice >= Slices.COUNT) {
      throw new IllegalArgumentException(
          "%s to %s is not a range within the slices 0 to %s"
              .formatted(minSlice, maxSlice, Slices.COUNT - 1));
    }
  }

  record Start(JournalLayout layout, SliceOffset offset) {}

  /** A record, which may belong to another query, and the offsets around it. */
  record Step(ConsumerRecord<String, byte[]> record, SliceOffset before, SliceOffset after) {}

  <E> Source<EventEnvelope<E>, NotUsed> events(Offset after, StopAt stop) {
    boolean isKnown =
        after instanceof SliceOffset known
            ? known.covers(minSlice, maxSlice)
            : after instanceof TimestampOffset || after.equals(Offset.noOffset());
    if (!isKnown) {
      return Source.failed(
          new IllegalArgumentException(
              "%s is not an offset of these slices, %s to %s"
                  .formatted(after, minSlice, maxSlice)));
    }
    return Source.lazyCompletionStage(() -> start(List.of(after)))
        .flatMapConcat(start -> steps(start, stop))
        .mapConcat(this::envelopes);
  }

  /** For each slice, the furthest of some offsets. A time applies to the slices that none has. */
  CompletionStage<Start> start(List<Offset> offsets) {
    List<SliceOffset> stored = ofType(SliceOffset.class, offsets);
    Optional<TimestampOffset> time = ofType(TimestampOffset.class, offsets).stream().findFirst();
    Admin admin = Admin.create(journal.config().admin(), system);
    return journal
        .ready()
        .thenCompose(count -> admin.describeTopic(journal.config().topics().events()))
        .thenApply(topic ->
            new JournalLayout(topic.name(), topic.topicId().hashCode(), topic.partitions().size()))
        .thenCompose(layout ->
            time.map(at -> atTime(admin, layout, at.timestamp().toEpochMilli()))
                .orElse(completedFuture(Map.of()))
                .thenCombine(
                    inThisCopy(stored, admin, layout),
                    (defaults, own) -> new Start(layout, furthest(own, defaults, layout))))
        .whenComplete((start, failure) -> admin.close());
  }

  /** The offsets of a topic stay valid in its copy, which a link may have given another ID. */
  private static CompletionStage<List<SliceOffset>> inThisCopy(
      List<SliceOffset> stored, Admin admin, JournalLayout layout) {
    if (stored.stream().allMatch(offset -> offset.topicHash() == layout.topicHash())) {
      return completedFuture(stored);
    }
    return admin
        .describeConfig(new ConfigResource(ConfigResource.Type.TOPIC, layout.topic()))
        .thenApply(config -> Optional.ofNullable(config.get(LinkConfigs.COPIED_FROM)))
        .thenApply(entry -> Original.parseAll(entry.map(ConfigEntry::value).orElse(null)))
        .thenApply(originals ->
            stored.stream()
                .map(offset ->
                    originals.stream()
                            .anyMatch(
                                one -> WireIds.uuid(one.topicId()).hashCode() == offset.topicHash())
                        ? new SliceOffset(layout.topicHash(), offset.spans())
                        : offset)
                .toList());
  }

  private SliceOffset furthest(
      List<SliceOffset> stored, Map<Integer, Long> defaults, JournalLayout layout) {
    SliceOffset first =
        SliceOffset.at(
            layout,
            minSlice,
            maxSlice,
            slice ->
                stored.stream().anyMatch(offset -> offset.covers(slice, slice))
                    ? 0
                    : defaults.getOrDefault(layout.partitionOf(slice), 0L));
    return stored.stream().reduce(first, (one, other) -> one.atLeast(other, layout));
  }

  private static <T> List<T> ofType(Class<T> type, List<Offset> offsets) {
    return offsets.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** The ends come first, so that no event is missed that is written between the two calls. */
  private CompletionStage<Map<Integer, Long>> atTime(
      Admin admin, JournalLayout layout, long timeMs) {
    return offsets(admin, layout, OffsetQuery.latest())
        .thenCompose(ends ->
            offsets(admin, layout, OffsetQuery.timestamp(Math.max(0, timeMs)))
                .thenApply(found -> {
                  Map<Integer, Long> all = new HashMap<>(ends);
                  all.putAll(found);
                  return all;
                }));
  }

  private CompletionStage<Map<Integer, Long>> offsets(
      Admin admin, JournalLayout layout, OffsetQuery query) {
    return admin
        .listOffsets(
            IntStream.rangeClosed(layout.partitionOf(minSlice), layout.partitionOf(maxSlice))
                .mapToObj(partition -> new TopicPartition(layout.topic(), partition))
                .collect(Collectors.toMap(partition -> partition, partition -> query)))
        .thenApply(found ->
            found.entrySet().stream()
                .collect(
                    Collectors.toMap(
                        one -> one.getKey().partition(), one -> one.getValue().offset())));
  }

  /**
   * The offset also advances over the records of other entities, so a restart does not reread them.
   */
  Source<Step, NotUsed> steps(Start start, StopAt stop) {
    JournalLayout layout = start.layout();
    Map<TopicPartition, Long> lastRead = start.offset().in(layout);
    lastRead.replaceAll((partition, next) -> Math.max(0, next - 1));
    return Consumer.plainSource(
            journal.config().consumer(),
            Subscriptions.assignmentWithOffset(lastRead).stoppingAt(stop))
        .statefulMap(
            start::offset,
            (before, record) -> {
              SliceOffset after = before.after(layout, record);
              return Pair.create(after, new Step(record, before, after));
            },
            last -> Optional.<Step>empty())
        .mapAsync(1, step -> checkContinuity(step, layout))
        .mapMaterializedValue(control -> NotUsed.getInstance());
  }

  /** Compares the last record that was read, and asks the leader whenever the epoch changes. */
  private CompletionStage<Step> checkContinuity(Step step, JournalLayout layout) {
    ConsumerRecord<String, byte[]> record = step.record();
    LastRead now = LastRead.of(record);
    CompletionStage<Step> checked = completedFuture(step);
    for (Span span : step.before().spans()) {
      if (layout.partitionOf(span.minSlice()) != record.partition()
          || span.last().equals(LastRead.NONE)) {
        continue;
      }
      if (record.offset() == span.nextOffset() - 1 && !now.equals(span.last())) {
        throw reused(layout, span);
      } else if (record.offset() >= span.nextOffset() && now.epoch() != span.last().epoch()) {
        checked = checked.thenCompose(same -> checkEpoch(layout, span)).thenApply(done -> step);
      }
    }
    return checked;
  }

  private CompletionStage<Void> checkEpoch(JournalLayout layout, Span span) {
    PartitionQueries leaders = new PartitionQueries(layout.topic(), journal.config(), system);
    return leaders
        .query(layout.partitionOf(span.minSlice()), new EpochEnd(span.last().epoch()))
        .whenComplete((end, failure) -> leaders.close())
        .thenAccept(end -> {
          if (end < span.nextOffset()) {
            throw reused(layout, span);
          }
        });
  }

  private static IllegalStateException reused(JournalLayout layout, Span span) {
    return new IllegalStateException(
        "%s-%s has lost events that this query had read, below offset %s, and has reused their offsets. Rebuild the projection, with a new ID or a cleared offset"
            .formatted(layout.topic(), layout.partitionOf(span.minSlice()), span.nextOffset()));
  }

  /** If an adapter makes several events of one, only the last one moves the offset. */
  // Akka's interface lets the caller choose the event type, without a class to check.
  @SuppressWarnings("unchecked")
  <E> List<EventEnvelope<E>> envelopes(Step step) {
    ConsumerRecord<String, byte[]> record = step.record();
    String id = record.key();
    if (!Slices.entityType(id).equals(entityType)
        || !step.before().precedes(Slices.of(id), record.offset())
        || record.headers().lastHeader(KeySequences.ERASED_HEADER) != null) {
      return List.of();
    }
    PersistentRepr stored =
        journal.format().event(id, record.timestamp(), record.value(), record.headers());
    List<Object> events = journal.adapters().fromJournal(stored);
    return IntStream.range(0, events.size())
        .mapToObj(index ->
            new EventEnvelope<>(
                index == events.size() - 1 ? step.after() : step.before(),
                id,
                stored.sequenceNr(),
                Option.apply((E) events.get(index)),
                stored.timestamp(),
                stored.metadata(),
                entityType,
                Slices.of(id)))
        .toList();
  }
}
