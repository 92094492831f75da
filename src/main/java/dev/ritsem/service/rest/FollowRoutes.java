package dev.ritsem.service.rest;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.pattern.Patterns;
import akka.stream.KillSwitches;
import akka.stream.UniqueKillSwitch;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.EventStream;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserLimit;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.RecordFilter;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.TopicLeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.resource.ResourceType;

/** The path by which clients follow a topic. */
final class FollowRoutes {
  private static final int STREAMS_MAX = 200;
  private static final int STREAMS_OF_USER_MAX = 50;
  private static final int UNAVAILABLE = 503;
  private static final long LEADER_PAUSE_MS = 200;
  private static final int LEADER_PAUSES_MAX = 50;

  private final UserTopics topics;
  private final TopicReader reader;
  private final NewRecords newRecords;
  private final Function<RequestAccess, SchemaDecoder> schemas;
  private final UserQuotas quotas;
  private final ActorSystem<?> system;
  private final Clock clock;
  private final UserThreads turns;
  private final UserLimit streams =
      new UserLimit("event streams", STREAMS_MAX, STREAMS_OF_USER_MAX);

  FollowRoutes(
      UserTopics topics,
      TopicReader reader,
      ActorSystem<?> system,
      Clock clock,
      Function<RequestAccess, SchemaDecoder> schemas,
      UserQuotas quotas,
      UserThreads turns) {
    this.topics = topics;
    this.reader = reader;
    this.system = system;
    this.clock = clock;
    this.newRecords = new NewRecords(reader, system);
    this.schemas = schemas;
    this.quotas = quotas;
    this.turns = turns;
  }

  List<HttpRoute> below(String prefix) {
    return List.of(
        HttpRoute.get(
                prefix + "/topics/{topic}/records",
                "Streams a topic's records as server-sent events.")
            .option(
                "from",
                "Where to begin: start, end (the default), epoch milliseconds or an ISO 8601 time.")
            .option("max", "Closes the stream after this many records.")
            .option("partition", "The partitions to read, such as 0,2. Defaults to all.")
            .option(
                "cloudevents",
                "If set, skips other records and sends CloudEvents instead of RecordEvents.")
            .option("where", "A filter, in the syntax of ritsem tail --where.")
            .answerLater(this::follow));
  }

  private CompletionStage<HttpReply> follow(HttpCall call) {
    TopicLeaders topic = topics.toRead(call.access(), call.part("topic"));
    streams.checkRoom(call.owner());
    RecordFilter filter = RecordFilter.parse(call.parameter("where").orElse(""));
    long max = call.number("max", Long.MAX_VALUE, Long.MAX_VALUE);
    return position(call, topic)
        .thenApply(position ->
            new HttpReply.Events(stream ->
                begin(
                    call,
                    stream,
                    new TopicFollower.Topic(
                        topic.name(),
                        topic.id(),
                        filter,
                        schemas.apply(call.access()),
                        call.parameter("cloudevents").isPresent(),
                        max),
                    position)));
  }

  private void begin(
      HttpCall call, EventStream stream, TopicFollower.Topic topic, StreamPosition position) {
    // A pause can outlast the connection, so the follower must not keep the call.
    RequestAccess access = call.access();
    String owner = call.owner();
    TopicFollower.Client client =
        new TopicFollower.Client(
            owner,
            () -> access.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, topic.name()),
            bytes -> quotas.read(access, bytes),
            turns.of(owner));
    try {
      streams.add(owner);
    } catch (HttpException overtaken) {
      // Other requests have taken the room while this one looked up its offsets.
      sendFault(stream, overtaken);
      stream.end();
      return;
    }
    TopicFollower follower =
        new TopicFollower(topic, client, reader, newRecords, position, system, clock);
    UniqueKillSwitch end =
        follower
            .events()
            .viaMat(KillSwitches.single(), Keep.right())
            .to(sinkOf(stream))
            .run(system);
    stream.onClose(() -> {
      // A step that waits for its turn, or for the quota, keeps the follower on the heap.
      Callbacks.onComplete(follower.ended(), (done, failure) -> streams.remove(owner));
      end.abort(new DisconnectException("The client has disconnected."));
    });
  }

  /**
   * Takes the next events when the client has received the last ones. A failure is the last event.
   */
  private static Sink<byte[], NotUsed> sinkOf(EventStream stream) {
    return Flow.<byte[]>create()
        .mapAsync(
            1,
            events -> {
              if (events.length == 0) {
                return CompletableFuture.completedFuture(Done.getInstance());
              }
              CompletableFuture<Done> sent = new CompletableFuture<>();
              stream.send(events, () -> sent.complete(Done.getInstance()));
              return sent;
            })
        .to(
            Sink.onComplete(result -> {
              if (result.isFailure() && !stream.isClosed()) {
                sendFault(stream, result.failed().get());
              }
              stream.end();
            }));
  }

  private static void sendFault(EventStream stream, Throwable fault) {
    String message = String.valueOf(HttpException.logged(fault).getMessage());
    stream.send("fault", HttpReply.jsonBytes(Map.of("error", message)));
  }

  /** Where to begin: behind the last event that the client has received, or as it wants. */
  private CompletionStage<StreamPosition> position(HttpCall call, TopicLeaders topic) {
    List<Integer> partitions = partitions(call, topic);
    SortedMap<Integer, Long> known =
        call.header("Last-Event-ID")
            .filter(id -> !id.isEmpty())
            .map(id -> StreamPosition.parse(id).offsets())
            .orElseGet(TreeMap::new);
    // Partitions that were added meanwhile are read from their start.
    long from = known.isEmpty() ? time(call.parameter("from").orElse("end")) : TopicReader.START;
    List<TopicPartition> others =
        partitions.stream()
            .filter(partition -> !known.containsKey(partition))
            .map(partition -> new TopicPartition(topic.name(), partition))
            .toList();
    return find(call.owner(), others, from, LEADER_PAUSES_MAX)
        .thenApply(offsets -> {
          SortedMap<Integer, Long> all = new TreeMap<>();
          partitions.forEach(partition ->
              all.put(
                  partition,
                  known.getOrDefault(
                      partition,
                      offsets.getOrDefault(new TopicPartition(topic.name(), partition), 0L))));
          return new StreamPosition(all);
        });
  }

  /** Waits for leaders, but not for long: a new topic gets them at once. */
  private CompletionStage<Map<TopicPartition, Long>> find(
      String user, List<TopicPartition> partitions, long from, int pausesLeft) {
    return offsets(user, partitions, from)
        .thenCompose(found -> {
          if (found.keySet().containsAll(partitions)) {
            return CompletableFuture.completedFuture(found);
          }
          if (pausesLeft == 0) {
            throw new HttpException(
                UNAVAILABLE, "some partitions cannot be read at the moment; try again later");
          }
          return Patterns.after(
              Duration.ofMillis(LEADER_PAUSE_MS),
              system,
              () -> find(user, partitions, from, pausesLeft - 1));
        });
  }

  /** Partitions without a record from this time on begin at their end. */
  private CompletionStage<Map<TopicPartition, Long>> offsets(
      String user, List<TopicPartition> partitions, long from) {
    if (partitions.isEmpty()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    CompletionStage<Map<TopicPartition, Long>> ends = reader.offsets(partitions, TopicReader.END);
    return from == TopicReader.END
        ? ends
        : ends.thenCombine(
            reader.offsets(user, partitions, from),
            (last, found) -> {
              Map<TopicPartition, Long> all = new HashMap<>(last);
              all.keySet().retainAll(found.keySet());
              found.forEach((partition, offset) -> {
                if (offset != TopicReader.NONE) {
                  all.put(partition, offset);
                }
              });
              return all;
            });
  }

  private static List<Integer> partitions(HttpCall call, TopicLeaders topic) {
    int count = topic.partitions();
    List<Integer> wanted =
        call.parameter("partition")
            .map(FollowRoutes::numbers)
            .orElseGet(() -> IntStream.range(0, count).boxed().toList());
    if (wanted.stream().anyMatch(partition -> partition < 0 || partition >= count)) {
      throw HttpException.badRequest(
          "topic %s has only partitions 0 to %s".formatted(topic.name(), count - 1));
    }
    if (wanted.size() > StreamPosition.PARTITIONS_MAX) {
      throw HttpException.badRequest(
          "a stream can read at most %s partitions; select some of the %s with partition=0,1,2"
              .formatted(StreamPosition.PARTITIONS_MAX, wanted.size()));
    }
    return wanted;
  }

  private static List<Integer> numbers(String text) {
    try {
      return Arrays.stream(text.split(",", -1)).map(Integer::valueOf).distinct().toList();
    } catch (NumberFormatException e) {
      throw HttpException.badRequest(
          "partition must be a list of numbers such as 0,2, not " + text);
    }
  }

  private static long time(String from) {
    if (from.equals("end") || from.equals("start")) {
      return from.equals("end") ? TopicReader.END : TopicReader.START;
    }
    try {
      return from.chars().allMatch(Character::isDigit)
          ? Long.parseLong(from)
          : Instant.parse(from).toEpochMilli();
    } catch (NumberFormatException | DateTimeException | ArithmeticException e) {
      throw HttpException.badRequest(
          "from must be start, end, or a time such as 2026-12-22T10:00:00Z, not " + from);
    }
  }
}
