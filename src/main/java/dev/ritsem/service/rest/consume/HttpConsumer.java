package dev.ritsem.service.rest.consume;

import akka.stream.Materializer;
import dev.ritsem.base.limit.EqualHashes;
import dev.ritsem.base.limit.HashedCopy;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.PolledGroupMember;
import dev.ritsem.client.internal.browse.TopicReader;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.service.rest.format.EmbeddedFormat;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import dev.ritsem.wire.routing.LocalMetadata;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A consumer that HTTP clients use by its name, in the node that has it. Its group membership and
 * commits have the permissions of its owner; the caller checks those for each read. Not
 * thread-safe: its {@link HttpConsumerActor} begins an operation only when the last one has ended.
 */
public final class HttpConsumer {
  private static final int NOT_FOUND = 404;

  /**
   * The settings of a consumer.
   *
   * @param type the media type of its records
   * @param format the format of keys and values
   * @param withSchemas whether they are decoded with the schemas of the registry
   * @param fromStart whether partitions without a valid offset are read from their start
   * @param autoCommit whether records are committed when the client asks for the next ones
   */
  record Options(
      String type,
      EmbeddedFormat format,
      boolean withSchemas,
      boolean fromStart,
      boolean autoCommit) {}

  /**
   * What consumers use.
   *
   * @param connectors reach the cluster with the permissions of a user
   * @param decoders decode records
   */
  public record Parts(
      LocalMetadata metadata,
      TopicReader reader,
      Function<RequestAccess, NodeConnector> connectors,
      Function<RequestAccess, SchemaDecoder> schemas,
      Materializer materializer,
      Clock clock,
      UserThreads decoders) {}

  private final Options options;
  private final Parts parts;
  private final String account;
  private final PolledGroupMember.Options membership;
  private final UnansweredRequests unanswered;

  /** For the topics and partitions of the member. */
  private final SharedBudget<String>.Claim memory;

  /** Null if keys and values are not decoded. */
  private final @Nullable SchemaDecoder schemas;

  /** Null without a subscription and without an assignment. Also taken by {@link #abort}. */
  private final AtomicReference<@Nullable PolledGroupMember> member = new AtomicReference<>();

  /** The topics of the subscription, which change if it has a pattern; null without one. */
  private volatile @Nullable Supplier<CompletionStage<Set<String>>> topics;

  private volatile boolean aborted;

  HttpConsumer(
      String group,
      Options options,
      Parts parts,
      RequestAccess owner,
      SharedBudget<String>.Claim memory) {
    this.memory = memory;
    this.schemas = options.withSchemas() ? parts.schemas().apply(owner).inStandardJson() : null;
    this.options = options;
    this.parts = parts;
    this.account = owner.account();
    NodeConnector node = parts.connectors().apply(owner);
    this.unanswered = new UnansweredRequests(node.brokers());
    this.membership =
        new PolledGroupMember.Options(
            new NodeConnector(unanswered, node.self(), node.nodeClock()),
            group,
            options.fromStart(),
            options.autoCommit(),
            topic -> parts.reader().topicId(topic),
            this::charge);
  }

  private void charge(long bytes) {
    if (bytes != memory.amount()) {
      // Unlike a resize, this leaves a lost claim lost.
      memory.add(bytes - memory.amount());
    }
  }

  /** Whether the budget has taken back the memory for its partitions. Thread-safe. */
  boolean hasLostMemory() {
    return memory.isLost();
  }

  /** Thread-safe. */
  boolean isAborted() {
    return aborted;
  }

  /** Thread-safe. */
  void requireNotAborted() {
    if (aborted) {
      throw new HttpException(
          NOT_FOUND,
          HttpConsumers.UNKNOWN_CONSUMER,
          "Consumer instance not found: it was closed because this node is short of memory");
    }
  }

  Options options() {
    return options;
  }

  private static <T> CompletionStage<T> done(@Nullable T value) {
    return CompletableFuture.completedFuture(value);
  }

  /**
   * Joins the group, or changes the subscription. A pattern that cannot be used changes nothing.
   */
  CompletionStage<Void> subscribe(Supplier<CompletionStage<Set<String>>> wanted) {
    return wanted
        .get()
        .thenApply(this::existing)
        .thenCompose(names ->
            (topics == null ? join(names) : done(null)).thenCompose(joined -> resubscribe(names)))
        .thenRun(() -> topics = wanted);
  }

  /** The member would keep asking the node for the others, several times a second. */
  private Set<String> existing(Set<String> names) {
    List<String> found =
        names.stream().filter(name -> parts.metadata().topic(name) != null).toList();
    found.forEach(new EqualHashes()::add);
    return HashedCopy.of(found);
  }

  private CompletionStage<Void> join(Set<String> names) {
    return replaceMember(
        () -> PolledGroupMember.subscribe(membership, names, parts.materializer()));
  }

  private CompletionStage<Void> replaceMember(Supplier<PolledGroupMember> next) {
    return close()
        .thenRun(() -> {
          requireNotAborted();
          use(next.get());
        });
  }

  /** Follows the topics that match the pattern now, and asks the group for news. */
  CompletionStage<Void> refreshSubscription() {
    Supplier<CompletionStage<Set<String>>> wanted = topics;
    return wanted == null
        ? done(null)
        : wanted.get().thenApply(this::existing).thenCompose(this::resubscribe);
  }

  private CompletionStage<Void> resubscribe(Set<String> names) {
    return Objects.requireNonNull(member()).resubscribe(names);
  }

  /** Leaves the group, and reads these partitions regardless of its members. */
  CompletionStage<Void> assign(Set<TopicPartition> partitions) {
    return partitions.isEmpty()
        ? closeMember()
        : replaceMember(
            () -> PolledGroupMember.assign(membership, partitions, parts.materializer()));
  }

  private void use(@Nullable PolledGroupMember next) {
    member.set(next);
    if (next == null) {
      charge(0);
    }
    if (aborted) {
      abort();
    }
  }

  private @Nullable PolledGroupMember member() {
    replaceFailedMember();
    return lastMember();
  }

  private void replaceFailedMember() {
    PolledGroupMember last = member.get();
    if (last != null) {
      use(last.orSuccessor());
    }
  }

  /** It may have failed. */
  private @Nullable PolledGroupMember lastMember() {
    PolledGroupMember last = member.get();
    // Afterwards, so that a member that was taken does not look like no assignment.
    requireNotAborted();
    return last;
  }

  /** The topics of the subscription; empty if there is none. */
  CompletionStage<Set<String>> subscription() {
    Supplier<CompletionStage<Set<String>>> wanted = topics;
    return wanted == null ? done(Set.of()) : wanted.get();
  }

  /** The partitions that it reads at the moment. */
  CompletionStage<Set<TopicPartition>> partitions() {
    PolledGroupMember current = member();
    return current == null ? done(Set.of()) : current.positions().thenApply(Map::keySet);
  }

  /** Waits a moment for positions to {@link #read} from. */
  CompletionStage<Map<TopicPartition, Long>> readable() {
    PolledGroupMember current = member();
    return current == null ? done(Map.of()) : current.readable();
  }

  /**
   * The next records; none if there are none now. While it waits for its turn, the read holds
   * neither the member nor its positions, which are not charged after an {@link #abort}.
   *
   * @param check fails if the partitions must not be read
   */
  CompletionStage<ConsumedRecords> read(
      Function<Set<TopicPartition>, CompletionStage<Void>> check, int bytesMax) {
    PolledGroupMember current = lastMember();
    return current == null
        ? done(noRecords(bytesMax))
        : current
            .autoCommit()
            .thenCompose(committed ->
                parts.reader().inTurn(account, peak -> readInTurn(check, bytesMax, peak)));
  }

  private CompletionStage<ConsumedRecords> readInTurn(
      Function<Set<TopicPartition>, CompletionStage<Void>> check, int bytesMax, PeakMemory peak) {
    PolledGroupMember current = Objects.requireNonNull(lastMember());
    ConsumedRecords records = noRecords(bytesMax);
    return current
        .readableNow()
        .thenCompose(positions ->
            check
                .apply(positions.keySet())
                .thenCompose(allowed -> poll(positions, records).run(peak))
                .thenCompose(reached -> current.offer(positions, reached)))
        .thenApply(areOwn -> areOwn ? records : noRecords(bytesMax));
  }

  /** The result of the last {@link #read} goes to the client. Otherwise it is read again. */
  CompletionStage<Void> confirmRead() {
    PolledGroupMember current = member.get();
    return current == null ? done(null) : current.confirm();
  }

  private RecordPoll poll(Map<TopicPartition, Long> positions, ConsumedRecords records) {
    return new RecordPoll(
        parts.reader(),
        positions,
        options.fromStart(),
        records,
        parts.clock(),
        parts.decoders().of(account));
  }

  private ConsumedRecords noRecords(int bytesMax) {
    return new ConsumedRecords(options.format(), schemas, bytesMax);
  }

  /** Continues at other offsets in partitions that it reads. */
  CompletionStage<Void> seek(Map<TopicPartition, Long> offsets) {
    PolledGroupMember current = member();
    return (current == null ? done(offsets.isEmpty()) : current.seek(offsets))
        .thenAccept(areAssigned -> {
          if (!areAssigned) {
            throw HttpException.badRequest(
                "not all of these partitions are assigned to the consumer");
          }
        });
  }

  /**
   * Commits offsets.
   *
   * @param offsets empty for all records that were delivered
   */
  CompletionStage<Void> commit(Map<TopicPartition, Long> offsets) {
    PolledGroupMember current = member();
    if (current != null) {
      return offsets.isEmpty() ? current.commitDelivered() : current.commit(offsets);
    }
    return offsets.isEmpty()
        ? done(null)
        : membership.requests().commit(membership.group(), "", -1, offsets);
  }

  /** What the group has committed; partitions without an offset are missing. */
  CompletionStage<Map<TopicPartition, Long>> committed(Set<TopicPartition> partitions) {
    return membership.requests().committed(membership.group(), partitions);
  }

  /**
   * Closes the member and waits for its requests. Otherwise a client that replaces members or
   * consumers in a loop would start work faster than the brokers finish it.
   */
  CompletionStage<Void> close() {
    return closeMember().thenCompose(closed -> unanswered.ended());
  }

  /**
   * Commits what is due and gives up the partitions, so that other members of the group get them.
   */
  private CompletionStage<Void> closeMember() {
    // Only a consumer with its own partitions can still commit after a failure.
    if (topics == null) {
      replaceFailedMember();
    }
    PolledGroupMember last = member.get();
    topics = null;
    return last == null
        ? done(null)
        : last.autoCommit().thenCompose(committed -> last.close()).thenRun(() -> use(null));
  }

  /** Leaves the group without a commit, even during an operation. Thread-safe. */
  void abort() {
    aborted = true;
    memory.release();
    topics = null;
    PolledGroupMember last = member.getAndSet(null);
    if (last != null) {
      var _ = last.close();
    }
  }
}
