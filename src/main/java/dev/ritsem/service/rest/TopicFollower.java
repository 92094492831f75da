package dev.ritsem.service.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import dev.ritsem.browse.FoundRecord;
import dev.ritsem.browse.ReadRecords;
import dev.ritsem.browse.ReadRecords.ReadRecord;
import dev.ritsem.browse.RecordFilter;
import dev.ritsem.browse.TopicReader;
import dev.ritsem.http.EventStream;
import dev.ritsem.http.HttpException;
import dev.ritsem.http.HttpReply;
import dev.ritsem.model.CompletionCause;
import dev.ritsem.record.LogRecord;
import dev.ritsem.registryclient.SchemaDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongToIntFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of a topic to one client as they come, as server-sent events. Each event has
 * the position behind it as its id, with which the client continues after a broken connection. The
 * next records are read when the client has received the last ones. One step at a time.
 */
final class TopicFollower {
  private static final int STEP_BYTES = 128 * 1024;

  /** A step ends with the record that brings its decoded keys and values to this length. */
  private static final int STEP_CHARACTERS = 1_000_000;

  /** While a partition has no leader. */
  private static final Duration PAUSE = Duration.ofMillis(300);

  private static final JsonFactory JSON = new JsonFactory();

  private final Topic topic;
  private final Client client;
  private final TopicReader reader;
  private final NewRecords newRecords;
  private final StreamPosition position;

  /** The partitions that may have more records. */
  private final Set<TopicPartition> open;

  /** How many records the client has got. */
  private long count;

  private NewRecords.@Nullable Waiting waiting;
  private volatile boolean ended;

  /**
   * What the client wants to see.
   *
   * @param schemas decode keys and values
   * @param events whether the client wants only CloudEvents, and in their form
   * @param max the stream ends after so many records
   */
  record Topic(String name, RecordFilter filter, SchemaDecoder schemas, boolean events, long max) {}

  /**
   * Who gets it.
   *
   * @param mayRead whether the user still has the right
   * @param charge charges read bytes; returns for how many ms no more must be read
   */
  record Client(EventStream stream, BooleanSupplier mayRead, LongToIntFunction charge) {}

  TopicFollower(
      Topic topic,
      Client client,
      TopicReader reader,
      NewRecords newRecords,
      StreamPosition position) {
    this.topic = topic;
    this.client = client;
    this.reader = reader;
    this.newRecords = newRecords;
    this.position = position;
    this.open = new HashSet<>(positions().keySet());
  }

  private Map<TopicPartition, Long> positions() {
    Map<TopicPartition, Long> positions = new HashMap<>();
    position
        .offsets()
        .forEach(
            (partition, offset) ->
                positions.put(new TopicPartition(topic.name(), partition), offset));
    return positions;
  }

  /**
   * Begins to send. The client gets its position first: the connection may break before records.
   */
  void begin() {
    client.stream().onClose(this::leave);
    client.stream().send(positionOnly(), this::step);
  }

  /** Clients keep the id of an event without data. */
  private byte[] positionOnly() {
    return ("id: " + position + "\n\n").getBytes(StandardCharsets.US_ASCII);
  }

  private synchronized void leave() {
    ended = true;
    if (waiting != null) {
      waiting.cancel();
    }
  }

  private synchronized void await() {
    if (!ended) {
      waiting =
          newRecords.await(
              positions(),
              longer -> {
                open.addAll(longer);
                step();
              });
    }
  }

  private void step() {
    if (ended) {
      return;
    }
    if (!client.mayRead().getAsBoolean()) {
      end("You may not read this topic any more");
      return;
    }
    if (open.isEmpty()) {
      await();
      return;
    }
    TopicPartition partition = open.iterator().next();
    long offset = position.offsets().getOrDefault(partition.partition(), 0L);
    var unused =
        CompletableFuture.completedFuture(partition)
            .thenCompose(next -> reader.read(next, offset, STEP_BYTES))
            .thenCompose(
                read ->
                    decode(partition, read)
                        .thenApply(found -> send(partition, offset, read, found)))
            .whenComplete(
                (sent, failure) -> {
                  if (failure != null) {
                    onFailure(CompletionCause.of(failure));
                  }
                });
  }

  private void onFailure(Throwable cause) {
    if (cause instanceof RetriableException
        && !(cause instanceof UnknownTopicOrPartitionException)) {
      client.stream().later(PAUSE, this::step);
    } else {
      end(String.valueOf(HttpException.logged(cause).getMessage()));
    }
  }

  private void end(String reason) {
    leave();
    client.stream().send("fault", HttpReply.jsonBytes(Map.of("error", reason)));
    client.stream().end();
  }

  /** Decodes records; reads schemas that are not known before. */
  private CompletionStage<List<FoundRecord>> decode(TopicPartition partition, ReadRecords read) {
    Set<Integer> missing = new TreeSet<>();
    List<FoundRecord> found = decode(partition, read, missing);
    return missing.isEmpty()
        ? CompletableFuture.completedFuture(found)
        : topic.schemas().read(missing).thenApply(done -> decode(partition, read, missing));
  }

  private List<FoundRecord> decode(
      TopicPartition partition, ReadRecords read, Set<Integer> missing) {
    List<FoundRecord> found = new ArrayList<>();
    long characters = 0;
    while (found.size() < read.records().size() && characters < STEP_CHARACTERS) {
      LogRecord record = read.records().get(found.size()).record();
      FoundRecord one = FoundRecord.of(partition, record, topic.schemas(), missing);
      found.add(one);
      characters += one.characters();
    }
    return found;
  }

  private boolean send(
      TopicPartition partition, long offset, ReadRecords read, List<FoundRecord> found) {
    ByteArrayOutputStream events = new ByteArrayOutputStream();
    long bytes = 0;
    for (int i = 0; i < found.size() && count < topic.max(); i++) {
      ReadRecord one = read.records().get(i);
      position.advance(partition.partition(), one.record().offset() + 1);
      bytes += found.get(i).key().bytes() + found.get(i).value().bytes();
      if (topic.filter().accepts(found.get(i))) {
        write(events, one, found.get(i));
      }
    }
    if (count == topic.max()) {
      client.stream().send(events.toByteArray(), client.stream()::end);
      return true;
    }
    if (found.size() == read.records().size()) {
      position.advance(partition.partition(), read.next());
    }
    if (read.next() == offset) {
      open.remove(partition);
    }
    int waitMs = bytes == 0 ? 0 : client.charge().applyAsInt(bytes);
    Runnable next =
        waitMs == 0
            ? this::step
            : () -> client.stream().later(Duration.ofMillis(waitMs), this::step);
    if (read.next() == offset) {
      next.run();
    } else {
      events.writeBytes(positionOnly());
      client.stream().send(events.toByteArray(), next);
    }
    return true;
  }

  private void write(ByteArrayOutputStream events, ReadRecord one, FoundRecord found) {
    if (topic.events()) {
      String event = one.isWhole() ? CloudEvents.json(one.record()) : null;
      if (event != null) {
        count++;
        events.writeBytes(
            "id: %s\ndata: %s\n\n".formatted(position, event).getBytes(StandardCharsets.UTF_8));
      }
      return;
    }
    count++;
    events.writeBytes(("id: " + position + "\ndata: ").getBytes(StandardCharsets.US_ASCII));
    try (JsonGenerator json = JSON.createGenerator(events)) {
      if (one.isWhole()) {
        ReadableRecord.write(json, one.record(), found);
      } else {
        ReadableRecord.writeTooLarge(json, found);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write JSON", e);
    }
    events.writeBytes("\n\n".getBytes(StandardCharsets.US_ASCII));
  }
}
