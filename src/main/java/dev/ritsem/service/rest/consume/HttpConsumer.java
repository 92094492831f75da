package dev.ritsem.service.rest.consume;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.GroupRequests;
import dev.ritsem.client.internal.browse.PolledGroupMember;
import dev.ritsem.client.internal.browse.PolledGroupMember.Next;
import dev.ritsem.client.internal.browse.ReadRecords.ReadRecord;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.LocalMetadata;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.StaleMemberEpochException;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that HTTP clients use by its name, in the node that has it. Not thread-safe: its
 * {@link HttpConsumerActor} begins an operation only when the last one has ended.
 */
public final class HttpConsumer {

  /** In one turn. */
  private static final int BEATS_MAX = 3;

  /**
   * How the client wants it.
   *
   * @param type the media type of its records
   * @param format of keys and values
   * @param withSchemas whether they are decoded with the schemas of the registry
   * @param fromStart whether partitions without a committed offset are read from their start
   * @param commitsItself whether records are committed when the client asks for the next ones
   */
  record Options(
      String type,
      EmbeddedFormat format,
      boolean withSchemas,
      boolean fromStart,
      boolean commitsItself) {}

  /** What consumers use. */
  public record Parts(
      LocalMetadata metadata,
      TopicReader reader,
      GroupRequests groups,
      Function<RequestAccess, SchemaDecoder> schemas) {}

  private final String group;
  private final Options options;
  private final Parts parts;

  /** Null if keys and values are not decoded. */
  private final @Nullable SchemaDecoder schemas;

  /** Null for a consumer that chooses its partitions itself. */
  private @Nullable PolledGroupMember member;

  /** What a member wants, and else the partitions that were chosen. */
  private Supplier<CompletionStage<Set<String>>> topics = () -> done(Set.of());

  private Set<TopicPartition> chosen = Set.of();

  /** The next offset to read of each partition, the one that was read last at the end. */
  private final Map<TopicPartition, Long> positions = new LinkedHashMap<>();

  /** Behind the records that the client has received, as far as this is not committed. */
  private final Map<TopicPartition, Long> received = new HashMap<>();

  /** Why the group does not take this member; null if it does. */
  private @Nullable RuntimeException refusal;

  HttpConsumer(String group, Options options, Parts parts, RequestAccess user) {
    this.schemas = options.withSchemas() ? parts.schemas().apply(user).inStandardJson() : null;
    this.group = group;
    this.options = options;
    this.parts = parts;
  }

  Options options() {
    return options;
  }

  private static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }

  /**
   * Becomes a member of its group. {@link #beat} has to be called from now on.
   *
   * @param wanted the topics of the subscription; they may change
   * @param memberId a new one
   */
  CompletionStage<Boolean> subscribe(
      Supplier<CompletionStage<Set<String>>> wanted, String memberId) {

    topics = wanted;
    chosen = Set.of();
    if (member == null) {
      forget();
      member = new PolledGroupMember(group, memberId);
    }
    return done(true);
  }

  private void forget() {
    positions.clear();
    received.clear();
  }

  /** Reads these partitions, whatever others of the group do; leaves the group. */
  CompletionStage<Boolean> assign(Set<TopicPartition> partitions) {
    return leave()
        .thenApply(
            left -> {
              forget();
              chosen = Set.copyOf(partitions);
              return true;
            });
  }

  /** The topics of the subscription; empty if there is none. */
  CompletionStage<Set<String>> subscription() {
    return member == null ? done(Set.of()) : topics.get();
  }

  /** Sends a heartbeat, if this is a member; more of them while its partitions change. */
  CompletionStage<Next> beat() {
    return beat(BEATS_MAX);
  }

  private CompletionStage<Next> beat(int left) {
    return beatNow()
        .thenCompose(next -> next == Next.SEND_NOW && left > 1 ? beat(left - 1) : done(next));
  }

  private CompletionStage<Next> beatNow() {
    PolledGroupMember current = member;
    if (current == null) {
      return done(Next.WAIT);
    }
    return topics
        .get()
        .thenCompose(names -> parts.groups().heartbeat(current.heartbeat(names)))
        .thenCompose(
            response -> {
              refusal = null;
              Next next;
              try {
                next = current.onResponse(response);
              } catch (RuntimeException e) {
                refusal = e;
                return done(Next.WAIT);
              }
              if (!current.isMember()) {
                forget();
              }
              return next == Next.SEND_NOW
                  ? commitForNextRead().thenApply(committed -> keepOwn(current, next))
                  : done(next);
            });
  }

  /** Others may read on in lost partitions, and commit what this consumer must not take back. */
  private Next keepOwn(PolledGroupMember current, Next next) {
    keep(current.partitions(this::nameOf));
    return next;
  }

  private void keep(Set<TopicPartition> own) {
    positions.keySet().retainAll(own);
    received.keySet().retainAll(own);
  }

  /** Commits what was received, if this consumer does so. If that fails, the next time has all. */
  private CompletionStage<Boolean> commitForNextRead() {
    return options.commitsItself()
        ? commitReceived().handle((committed, failure) -> failure == null)
        : done(true);
  }

  /** The records that follow; none if there are none now. */
  CompletionStage<ConsumedRecords> read(int bytesMax) {
    return commitForNextRead()
        .thenCompose(committed -> findPositions())
        .thenCompose(found -> parts.reader().offsets(positions.keySet(), TopicReader.END))
        .thenCompose(
            ends -> {
              List<TopicPartition> longer =
                  positions.entrySet().stream()
                      .filter(entry -> ends.getOrDefault(entry.getKey(), 0L) > entry.getValue())
                      .map(Map.Entry::getKey)
                      .toList();
              return read(longer, new ConsumedRecords(options.format(), schemas, bytesMax));
            });
  }

  private CompletionStage<ConsumedRecords> read(
      List<TopicPartition> partitions, ConsumedRecords records) {
    if (partitions.isEmpty() || records.isFull()) {
      return done(records);
    }
    TopicPartition partition = partitions.get(0);
    long position = positions.getOrDefault(partition, 0L);
    return parts
        .reader()
        .read(partition, position, Math.max(1, records.room()))
        .thenCompose(read -> records.prepare(read).thenApply(prepared -> read))
        .thenCompose(
            read -> {
              long next = position;
              for (ReadRecord one : read.records()) {
                if (!records.add(partition, one)) {
                  return done(records);
                }
                next = one.record().offset() + 1;
                advance(partition, next);
              }
              advance(partition, read.next());
              return readMore(partitions.subList(1, partitions.size()), records);
            });
  }

  /** The positions are behind the records that were added, so a failure must not drop them. */
  private CompletionStage<ConsumedRecords> readMore(
      List<TopicPartition> partitions, ConsumedRecords records) {
    return done(partitions)
        .thenCompose(rest -> read(rest, records))
        .exceptionallyCompose(
            failure -> records.isEmpty() ? CompletableFuture.failedStage(failure) : done(records));
  }

  private void advance(TopicPartition partition, long next) {
    positions.remove(partition);
    positions.put(partition, next);
    received.put(partition, next);
  }

  /** Continues in new partitions where the group has been. */
  private CompletionStage<Boolean> findPositions() {
    if (refusal != null) {
      throw refusal;
    }
    Set<TopicPartition> own = member == null ? chosen : member.partitions(this::nameOf);
    keep(own);
    Set<TopicPartition> added = new HashSet<>(own);
    added.removeAll(positions.keySet());
    if (added.isEmpty()) {
      return done(true);
    }
    return parts
        .groups()
        .committed(group, added)
        .thenCompose(
            committed -> {
              positions.putAll(committed);
              added.removeAll(committed.keySet());
              return added.isEmpty()
                  ? done(Map.<TopicPartition, Long>of())
                  : parts
                      .reader()
                      .offsets(added, options.fromStart() ? TopicReader.START : TopicReader.END);
            })
        .thenApply(
            others -> {
              positions.putAll(others);
              // As in Kafka: without a commit, the next consumer would begin at a later end.
              received.putAll(others);
              return true;
            });
  }

  private @Nullable String nameOf(Uuid id) {
    return parts.metadata().topicName(id);
  }

  /**
   * Continues elsewhere.
   *
   * @param offsets of partitions that it reads
   */
  CompletionStage<Boolean> seek(Map<TopicPartition, Long> offsets) {
    return findPositions()
        .thenApply(
            found -> {
              if (!positions.keySet().containsAll(offsets.keySet())) {
                throw HttpException.badRequest(
                    "not all of these partitions are assigned to the consumer");
              }
              positions.putAll(offsets);
              // The client may go back because a response was lost.
              received.replaceAll(
                  (partition, next) -> Math.min(next, offsets.getOrDefault(partition, next)));
              return true;
            });
  }

  /**
   * Commits offsets.
   *
   * @param offsets empty for all that was received
   */
  CompletionStage<Boolean> commit(Map<TopicPartition, Long> offsets) {
    return offsets.isEmpty() ? commitReceived() : commitNow(offsets);
  }

  /** What the group has committed; partitions without an offset are missing. */
  CompletionStage<Map<TopicPartition, Long>> committed(Set<TopicPartition> partitions) {
    return parts.groups().committed(group, partitions);
  }

  private CompletionStage<Boolean> commitReceived() {
    Map<TopicPartition, Long> offsets = Map.copyOf(received);
    return offsets.isEmpty()
        ? done(true)
        : commitNow(offsets)
            .thenApply(
                committed -> {
                  offsets.forEach(received::remove);
                  return true;
                });
  }

  private CompletionStage<Boolean> commitNow(Map<TopicPartition, Long> offsets) {
    return send(offsets)
        .handle(
            (committed, failure) -> {
              if (failure == null) {
                return done(true);
              }
              // The group has changed since the last heartbeat.
              return CompletionCause.of(failure) instanceof StaleMemberEpochException
                  ? beatNow().thenCompose(next -> send(offsets))
                  : CompletableFuture.<Boolean>failedStage(failure);
            })
        .thenCompose(result -> result);
  }

  private CompletionStage<Boolean> send(Map<TopicPartition, Long> offsets) {
    PolledGroupMember current = member;
    return parts
        .groups()
        .commit(
            group,
            current == null ? "" : current.id(),
            current == null ? -1 : current.epoch(),
            offsets)
        .thenApply(committed -> true);
  }

  /** Ends the consumer: others of its group get its partitions. */
  CompletionStage<Boolean> close() {
    return leave();
  }

  private CompletionStage<Boolean> leave() {
    PolledGroupMember current = member;
    CompletionStage<Boolean> committed = commitForNextRead();
    return current == null
        ? committed
        : committed
            .thenCompose(done -> parts.groups().heartbeat(current.goodbye()))
            .handle(
                (response, failure) -> {
                  // Without a response, the group removes the member after its session.
                  member = null;
                  return true;
                });
  }

  /** The partitions that it reads at the moment. */
  CompletionStage<Set<TopicPartition>> partitions() {
    return findPositions().thenApply(found -> Set.copyOf(positions.keySet()));
  }
}
