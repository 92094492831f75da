package dev.ritsem.service.rest;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.japi.Pair;
import akka.pattern.Patterns;
import akka.stream.javadsl.Source;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.TimeSlice;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.client.internal.browse.FoundRecord;
import dev.ritsem.client.internal.browse.RecordFilter;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.service.rest.format.CloudEvents;
import dev.ritsem.service.rest.format.ReadableRecord;
import dev.ritsem.service.rest.format.RecordText;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.ReadRecords;
import dev.ritsem.wire.routing.ReadRecords.ReadRecord;
import dev.ritsem.wire.routing.Retries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * The records of a topic for one client as they come, as server-sent events. Each event has the
 * position behind it as its id, with which the client continues after a broken connection. The next
 * records are read when the client has received the last ones. One step at a time.
 */
final class TopicFollower {
  private static final int STEP_BYTES = 128 * 1024;

  /** A step ends with the record that brings its decoded keys and values to this length. */
  private static final int STEP_CHARACTERS = 1_000_000;

  /** While a partition has no leader. */
  private static final Duration PAUSE = Duration.ofMillis(300);

  /** So often a partition gives up its turn, until all are checked for new records again. */
  private static final int STEPS_PER_CHECK = 16;

  private static final int FORBIDDEN = 403;
  private static final byte[] NONE = new byte[0];
  private static final byte[] END_OF_EVENT = {'\n', '\n'};

  private final Topic topic;
  private final Client client;
  private final TopicReader reader;
  private final NewRecords newRecords;
  private final ActorSystem<?> system;
  private final Clock clock;
  private final StreamPosition position;

  /** The partitions that may have more records, in the order of their turns. */
  private final Set<TopicPartition> open;

  /** How many records the client has got. */
  private long count;

  private long steps;

  /** Whether the client has been sent the start position, because the topic was deleted. */
  private boolean isRewound;

  /** The pause before the next step, for a quota or a missing leader. */
  private Duration pause = Duration.ZERO;

  /** Completes when the client has left. */
  private final CompletableFuture<Done> left = new CompletableFuture<>();

  /** The end of the latest step, with the pause before it. It must not keep the step's events. */
  private volatile CompletionStage<Done> latest =
      CompletableFuture.completedFuture(Done.getInstance());

  /**
   * What the client wants to see.
   *
   * @param schemas decode keys and values
   * @param events whether the client wants only CloudEvents, and in their form
   * @param max the stream ends after so many records
   */
  record Topic(
      String name, Uuid id, RecordFilter filter, SchemaDecoder schemas, boolean events, long max) {}

  /**
   * Who gets it.
   *
   * @param mayRead whether the user still has the right
   * @param charge charges read bytes; returns for how many ms no more must be read
   * @param turns decode and filter records, in turn with other users
   */
  record Client(
      String account, BooleanSupplier mayRead, LongToIntFunction charge, Executor turns) {}

  private record DecodedStep(List<FoundRecord> records, Set<Integer> missingSchemas) {}

  TopicFollower(
      Topic topic,
      Client client,
      TopicReader reader,
      NewRecords newRecords,
      StreamPosition position,
      ActorSystem<?> system,
      Clock clock) {
    this.system = system;
    this.clock = clock;
    this.topic = topic;
    this.client = client;
    this.reader = reader;
    this.newRecords = newRecords;
    this.position = position;
    this.open = new LinkedHashSet<>(positions().keySet());
  }

  private Map<TopicPartition, Long> positions() {
    Map<TopicPartition, Long> positions = new HashMap<>();
    position
        .offsets()
        .forEach((partition, offset) ->
            positions.put(new TopicPartition(topic.name(), partition), offset));
    return positions;
  }

  /**
   * The events of one step in each element, which may be empty; can run once. The position comes
   * first, because the connection may break before a record.
   *
   * <p>An element is not charged until it is written. So no operator may ask for one ahead of the
   * client, as even {@code filter} does.
   */
  Source<byte[], NotUsed> events() {
    return Source.single(positionOnly())
        .concatLazy(
            Source.unfoldAsync(
                NotUsed.getInstance(),
                same -> next().thenApply(events -> events.map(bytes -> Pair.create(same, bytes)))))
        .watchTermination((notUsed, end) -> {
          Callbacks.onComplete(end, (done, failure) -> left.complete(done));
          return notUsed;
        });
  }

  /** Completes when the events have ended, and no step or pause keeps this object any more. */
  CompletionStage<?> ended() {
    return left.thenCompose(done -> latest);
  }

  /** The events of the next step, which may be none; empty at the end of the stream. */
  private CompletionStage<Optional<byte[]>> next() {
    if (count == topic.max() || left.isDone()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    Duration wait = pause;
    pause = Duration.ZERO;
    CompletionStage<byte[]> step =
        wait.isZero() ? step() : Patterns.after(wait, system, this::step);
    latest = step.handle((events, failure) -> Done.getInstance());
    return step.thenApply(Optional::of);
  }

  private CompletionStage<byte[]> step() {
    if (!client.mayRead().getAsBoolean()) {
      return CompletableFuture.failedFuture(
          new HttpException(FORBIDDEN, "You are no longer authorized to read this topic"));
    }
    if (isDeleted()) {
      return rewindThenFail();
    }
    if (open.isEmpty()) {
      return newRecords
          .await(topic.id(), positions(), left)
          .thenApply(longer -> {
            open.addAll(longer);
            return NONE;
          });
    }
    TopicPartition partition = open.iterator().next();
    long offset = position.offsets().getOrDefault(partition.partition(), 0L);
    return reader
        .inTurn(client.account(), memory -> readEvents(partition, offset, memory))
        .exceptionallyCompose(this::pauseIfRetriable);
  }

  /** Also if another topic has its name by now. */
  private boolean isDeleted() {
    return !topic.id().equals(reader.topicId(topic.name()));
  }

  /** A client that reconnects must not skip records of a new topic with the same name. */
  private CompletionStage<byte[]> rewindThenFail() {
    if (isRewound) {
      return CompletableFuture.failedFuture(
          new UnknownTopicOrPartitionException("Topic %s was deleted".formatted(topic.name())));
    }
    isRewound = true;
    List.copyOf(position.offsets().keySet()).forEach(partition -> position.advance(partition, 0));
    return CompletableFuture.completedFuture(positionOnly());
  }

  private CompletionStage<byte[]> readEvents(
      TopicPartition partition, long offset, PeakMemory memory) {
    if (left.isDone()) {
      // The client has left while the step waited for its turn.
      return CompletableFuture.completedFuture(NONE);
    }
    return reader
        .read(partition, offset, STEP_BYTES, memory, client.turns())
        .thenComposeAsync(
            read ->
                isDeleted()
                    ? CompletableFuture.completedFuture(NONE)
                    : decode(partition, read)
                        .thenApply(found -> events(partition, offset, read, found)),
            client.turns());
  }

  private CompletionStage<byte[]> pauseIfRetriable(Throwable failure) {
    if (!isDeleted()
        && !Retries.isRetriable(CompletionCause.of(failure))
        && !(CompletionCause.of(failure) instanceof UnknownTopicIdException)) {
      return CompletableFuture.failedFuture(failure);
    }
    pause = PAUSE;
    return CompletableFuture.completedFuture(NONE);
  }

  /** Clients keep the id of an event without data. */
  private byte[] positionOnly() {
    return ("id: " + position + "\n\n").getBytes(StandardCharsets.US_ASCII);
  }

  /** Decodes records; reads schemas that are not known before. */
  private CompletionStage<DecodedStep> decode(TopicPartition partition, ReadRecords read) {
    DecodedStep first = decodeNow(partition, read.records());
    // Later records may need other schemas.
    List<ReadRecord> seen = read.records().subList(0, first.records().size());
    return first.missingSchemas().isEmpty()
        ? CompletableFuture.completedFuture(first)
        : topic
            .schemas()
            .read(first.missingSchemas())
            .thenApplyAsync(done -> decodeNow(partition, seen), client.turns());
  }

  private DecodedStep decodeNow(TopicPartition partition, List<ReadRecord> records) {
    Set<Integer> missing = new TreeSet<>();
    List<FoundRecord> found = new ArrayList<>();
    long characters = 0;
    TimeSlice time = new TimeSlice(clock, TimeSlice.STEP_NANOS);
    for (ReadRecord next : records) {
      FoundRecord one = FoundRecord.of(partition, next.record(), topic.schemas(), missing);
      found.add(one);
      characters += one.characters();
      if (characters >= STEP_CHARACTERS || time.isOver()) {
        break;
      }
    }
    return new DecodedStep(found, missing);
  }

  private byte[] events(
      TopicPartition partition, long offset, ReadRecords read, DecodedStep decoded) {
    List<FoundRecord> found = decoded.records();
    ByteArrayBuilder events = new ByteArrayBuilder();
    String undecoded = topic.filter().undecoded(partition, decoded.missingSchemas());
    if (undecoded != null) {
      warn(events, undecoded);
    }
    long bytes = 0;
    for (int i = 0; i < found.size() && count < topic.max(); i++) {
      ReadRecord one = read.records().get(i);
      position.advance(partition.partition(), one.record().offset() + 1);
      bytes += one.record().bytesInMemory();
      if (topic.filter().accepts(found.get(i)) && (one.isWhole() || !topic.events())) {
        write(events, one, found.get(i));
      } else if (!one.isWhole()) {
        warn(events, RecordFilter.tooLarge(found.get(i)));
      }
    }
    if (count == topic.max()) {
      return events.toByteArray();
    }
    if (found.size() == read.records().size()) {
      position.advance(partition.partition(), read.next());
    }
    open.remove(partition);
    if (read.next() != offset) {
      if (++steps % STEPS_PER_CHECK != 0) {
        open.add(partition);
      }
      events.write(positionOnly());
    }
    pause = Duration.ofMillis(bytes == 0 ? 0 : client.charge().applyAsInt(bytes));
    return events.toByteArray();
  }

  /** A named event, so that clients do not mistake it for a record. */
  private static void warn(ByteArrayBuilder events, String warning) {
    events.write(
        "event: warning\ndata: {\"warning\":%s}\n\n"
            .formatted(RecordText.quoted(warning))
            .getBytes(StandardCharsets.UTF_8));
  }

  private void write(ByteArrayBuilder events, ReadRecord one, FoundRecord found) {
    if (topic.events()) {
      if (CloudEvents.hasUnreadableAttribute(one.record())) {
        warn(
            events,
            "the record at offset %s of %s-%s has attributes that are not text; they are left out"
                .formatted(found.offset(), found.topic(), found.partition()));
      }
      byte[] event = CloudEvents.json(one.record());
      if (event != null) {
        begin(events);
        events.write(event);
        events.write(END_OF_EVENT);
      }
      return;
    }
    begin(events);
    try (JsonGenerator json = RecordText.generator(events)) {
      if (one.isWhole()) {
        ReadableRecord.write(json, one.record(), found);
      } else {
        ReadableRecord.writeTooLarge(json, found);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
    events.write(END_OF_EVENT);
  }

  private void begin(ByteArrayBuilder events) {
    count++;
    events.write(("id: " + position + "\ndata: ").getBytes(StandardCharsets.US_ASCII));
  }
}
