package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.base.time.Clock;
import dev.ritsem.client.internal.diagnostics.GroupLag.PartitionLag;
import dev.ritsem.client.internal.diagnostics.GroupOffsetReader.GroupOffset;
import dev.ritsem.client.internal.diagnostics.GroupOffsetReader.GroupOffsets;
import dev.ritsem.client.internal.diagnostics.ListedGroups.Listed;
import dev.ritsem.client.internal.diagnostics.NextRecordReader.Position;
import dev.ritsem.wire.protocol.PartitionOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Reads how far the groups of a cluster are behind. Keeps the previous reading, from which follows
 * whether a group catches up. Concurrent readings of all groups share one result. Thread-safe.
 */
public final class GroupReader {
  /** Transactions and lags that are shorter are normal, and need no cause. */
  private static final long HELD_S_MIN = 5;

  /** A partition of a group takes about this much during a reading. */
  private static final long BYTES_PER_PARTITION = 375;

  /** The same for a group without its ID and partitions. */
  private static final long BYTES_PER_GROUP = 1_000;

  /** The reading, the previous reading and the trends may each have a copy of an ID, in UTF-16. */
  private static final long ID_BYTES_PER_CHARACTER = 3L * Character.BYTES;

  /** The same as {@link #BYTES_PER_GROUP} if only names are read. */
  private static final long BYTES_PER_NAME = 250;

  private final ClusterReader reader;
  private final long bytesMax;
  private final long partitionsMax;
  private final SingleFlight<ClusterReader, GroupLags> ofAll = new SingleFlight<>();
  private final ListedGroups listing;
  private final GroupOffsetReader offsetReader;
  private final Clock clock;
  private final HoldingTransactions transactions;

  private final Previous previousOfAll;

  /** Separate, so that reading one group neither erases nor adds to what is kept of all groups. */
  private final Previous previousOfOne;

  /** What a reading keeps for the next one, which drops the groups that it does not find. */
  private record Previous(Map<String, LagTrend> trends, NextRecordReader unread) {
    Previous(ClusterReader reader, Clock clock) {
      this(new ConcurrentHashMap<>(), new NextRecordReader(reader, clock));
    }

    @Nullable Long catchUp(String group, long now, @Nullable Long lag, @Nullable Long seconds) {
      return lag == null
          ? null
          : trends
              .computeIfAbsent(group, added -> new LagTrend())
              .catchUpSeconds(now, lag, seconds);
    }
  }

  public GroupReader(ClusterReader reader, Clock clock) {
    this(reader, clock, OperationLimit.LAG_READING.bytes(), Long.MAX_VALUE);
  }

  /**
   * @param bytesMax of one reading. Groups may take half, and their partitions take what is left.
   * @param partitionsMax a further limit for the partitions of all groups
   */
  GroupReader(ClusterReader reader, Clock clock, long bytesMax, long partitionsMax) {
    this.reader = reader;
    this.bytesMax = bytesMax;
    this.partitionsMax = partitionsMax;
    this.listing = new ListedGroups(reader);
    this.offsetReader = new GroupOffsetReader(reader);
    this.clock = clock;
    this.previousOfAll = new Previous(reader, clock);
    this.previousOfOne = new Previous(reader, clock);
    this.transactions = new HoldingTransactions(reader, clock);
  }

  /** All groups, the one that is most behind first. */
  public CompletionStage<GroupLags> read(ClusterState state) {
    return readAll(state, partitions -> reader.offsets(state, partitions, ClusterReader.END));
  }

  /**
   * All groups, the one that is most behind first.
   *
   * @param ends the end offsets of all partitions
   */
  public CompletionStage<GroupLags> read(ClusterState state, Map<TopicPartition, Long> ends) {
    return readAll(state, partitions -> CompletableFuture.completedFuture(ends));
  }

  /** One group; none if it is not found, with the reasons why it may exist all the same. */
  public CompletionStage<GroupLags> read(ClusterState state, String group) {
    return read(
        state,
        group::equals,
        previousOfOne,
        partitions -> reader.offsets(state, partitions, ClusterReader.END));
  }

  /**
   * Like {@link #read(ClusterState, String)}, but asks about no other group and only about the
   * group's topics. Does not name the transaction that holds the group.
   */
  CompletionStage<GroupLags> readAlone(String group, LongConsumer charge) {
    return listing
        .find(group)
        .thenCompose(found ->
            found.groups().isEmpty()
                ? CompletableFuture.completedFuture(new GroupLags(List.of(), found.missing()))
                : readAlone(List.copyOf(found.groups().values()), charge)
                    .thenApply(lags -> new GroupLags(lags, found.missing())));
  }

  private CompletionStage<List<GroupLag>> readAlone(List<Listed> group, LongConsumer charge) {
    return offsetReader
        .request(group)
        .thenCompose(offsets ->
            chargedTopicsOf(offsets.values(), charge)
                .thenCompose(state ->
                    lags(
                            state,
                            group,
                            offsets,
                            all -> reader.offsets(state, all, ClusterReader.END))
                        .thenCompose(lags ->
                            nextRecords(state, lags, previousOfOne)
                                .thenApply(next -> withRecords(lags, next, previousOfOne)))));
  }

  /** Charges the offsets, and then the other partitions of their topics. */
  private CompletionStage<ClusterState> chargedTopicsOf(
      Collection<GroupOffsets> offsets, LongConsumer charge) {
    Set<String> topics = topicsOf(offsets);
    long known = offsets.stream().mapToLong(own -> own.known().size()).sum();
    charge.accept(known + topics.size());
    return new StateReader(reader)
        .ofTopics(topics)
        .thenApply(state -> {
          long all =
              state.topics().values().stream().mapToLong(one -> one.partitions().size()).sum();
          charge.accept(Math.max(0, all - known));
          return state;
        });
  }

  /** One group as its coordinator lists it, without partitions or lag. */
  CompletionStage<GroupLags> stateOf(String group) {
    return listing
        .find(group)
        .thenApply(found ->
            new GroupLags(
                found.groups().values().stream().map(GroupReader::withoutLag).toList(),
                found.missing()));
  }

  private static GroupLag withoutLag(Listed group) {
    return new GroupLag(
        group.group(),
        group.state(),
        group.type(),
        group.coordinator(),
        null,
        null,
        null,
        List.of(),
        null,
        "its offsets were not read");
  }

  private static Set<String> topicsOf(Collection<GroupOffsets> offsets) {
    return offsets.stream()
        .flatMap(own -> own.known().keySet().stream())
        .map(TopicPartition::topic)
        .collect(Collectors.toSet());
  }

  private CompletionStage<GroupLags> readAll(
      ClusterState state,
      Function<Set<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>> ends) {
    return ofAll.run(reader, () -> read(state, group -> true, previousOfAll, ends));
  }

  private CompletionStage<GroupLags> read(
      ClusterState state,
      Predicate<String> wanted,
      Previous previous,
      Function<Set<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>> ends) {
    return listing
        .read(
            state,
            wanted,
            id -> BYTES_PER_GROUP + ID_BYTES_PER_CHARACTER * id.length(),
            bytesMax / 2)
        .thenCompose(found -> {
          previous.trends().keySet().retainAll(found.groups().keySet());
          Collection<Listed> groups = found.groups().values();
          long fitting = (bytesMax - found.bytes()) / BYTES_PER_PARTITION;
          return offsetReader
              .read(state, groups, Math.min(partitionsMax, fitting))
              .thenCompose(positions -> lags(state, groups, positions, ends))
              .thenCompose(lags ->
                  nextRecords(state, lags, previous)
                      .thenCompose(
                          next -> withTransactions(state, next, withRecords(lags, next, previous))))
              .thenApply(lags ->
                  new GroupLags(lags.stream().sorted(GroupLag.BY_LAG).toList(), found.missing()));
        });
  }

  /**
   * The names of groups.
   *
   * @param missing why there may be others
   */
  public record Names(List<String> known, List<String> missing) {
    /** For those who do not ask. */
    public static final Names NONE = new Names(List.of(), List.of());
  }

  /** The names of the wanted groups. Other groups do not count against the limit. */
  public CompletionStage<Names> names(ClusterState state, Predicate<String> wanted) {
    return listing
        .read(state, wanted, GroupReader::bytesOfName, OperationLimit.LISTED_NAMES.bytes())
        .thenApply(found -> new Names(List.copyOf(found.groups().keySet()), found.missing()));
  }

  /** What a name counts against {@link OperationLimit#LISTED_NAMES}. */
  static long bytesOfName(String group) {
    return BYTES_PER_NAME + (long) Character.BYTES * group.length();
  }

  private CompletionStage<List<GroupLag>> lags(
      ClusterState state,
      Collection<Listed> groups,
      Map<String, GroupOffsets> offsets,
      Function<Set<TopicPartition>, CompletionStage<Map<TopicPartition, Long>>> ends) {
    Set<TopicPartition> all = PartitionOrder.newSet();
    Set<TopicPartition> withoutOffset = PartitionOrder.newSet();
    for (GroupOffsets own : offsets.values()) {
      for (TopicPartition partition : partitionsOf(state, own)) {
        all.add(partition);
        if (!own.known().containsKey(partition)) {
          withoutOffset.add(partition);
        }
      }
    }
    GroupOffsets unnamed = new GroupOffsets(Map.of(), "its coordinator did not report it");
    return ends.apply(all)
        .thenCombine(reader.offsets(state, withoutOffset, ClusterReader.START), Bounds::new)
        .thenApply(bounds ->
            groups.stream()
                .map(group ->
                    lag(state, group, offsets.getOrDefault(group.group(), unnamed), bounds))
                .toList());
  }

  /** The offsets that the leaders have named. */
  private record Bounds(Map<TopicPartition, Long> ends, Map<TopicPartition, Long> starts) {}

  /** All partitions of the topics in which a group has an offset. */
  private static List<TopicPartition> partitionsOf(ClusterState state, GroupOffsets offsets) {
    return ClusterState.partitionsOf(offsets.topicsIn(state));
  }

  private static GroupLag lag(ClusterState state, Listed group, GroupOffsets own, Bounds bounds) {
    List<PartitionLag> partitions = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (TopicPartition partition : partitionsOf(state, own)) {
      PartitionLag lag = lag(partition, own.known().get(partition), bounds, group.isShare());
      partitions.add(lag);
      if (lag.lag() == null) {
        unknown.add(unknownEnd(state, partition));
      }
    }
    boolean isKnown = own.unknown() == null;
    return new GroupLag(
        group.group(),
        group.state(),
        group.type(),
        group.coordinator(),
        isKnown ? GroupLag.sum(partitions) : null,
        null,
        null,
        partitions,
        null,
        !isKnown ? own.unknown() : unknown.isEmpty() ? null : HealthRules.list(unknown));
  }

  private static PartitionLag lag(
      TopicPartition partition, @Nullable GroupOffset committed, Bounds bounds, boolean isShare) {
    Long end = bounds.ends().get(partition);
    Long from =
        committed == null ? bounds.starts().get(partition) : Long.valueOf(committed.offset());
    Long behind = end == null || from == null ? null : Long.valueOf(Math.max(0, end - from));
    return new PartitionLag(
        partition.topic(),
        partition.partition(),
        committed == null ? PartitionLag.NO_OFFSET : committed.offset(),
        end,
        committed != null && isShare ? committed.unfinished() : behind,
        null);
  }

  /** Why a partition's leader has not said its end offset. */
  public static String unknownEnd(ClusterState state, TopicPartition partition) {
    int leader = state.leaderOf(partition);
    return leader == ClusterState.NONE
        ? partition + " has no leader"
        : "node %s, which leads %s, does not respond".formatted(leader, partition);
  }

  /** Looks up the next record of the groups: its age, and whether there is one at all. */
  private static CompletionStage<Map<Position, NextRecord>> nextRecords(
      ClusterState state, List<GroupLag> groups, Previous previous) {
    Map<Position, Long> positions = new LinkedHashMap<>();
    behind(groups)
        .forEach(
            one -> positions.put(one.position(), Objects.requireNonNullElse(one.lag().end(), 0L)));
    return previous.unread().read(state, positions);
  }

  private List<GroupLag> withRecords(
      List<GroupLag> groups, Map<Position, NextRecord> found, Previous previous) {
    long nowMs = clock.nowMs();
    long nanos = clock.nanoTime();
    return groups.stream()
        .map(group -> {
          List<PartitionLag> partitions =
              group.partitions().stream()
                  .map(one ->
                      one.isBehind() ? with(one, found.get(position(group, one)), nowMs) : one)
                  .sorted(
                      Comparator.comparingLong(
                              (PartitionLag one) -> one.lag() == null ? Long.MAX_VALUE : one.lag())
                          .reversed())
                  .toList();
          Long lag = group.lag() == null ? null : GroupLag.sum(partitions);
          Long seconds = GroupLag.oldest(partitions);
          return new GroupLag(
              group.group(),
              group.state(),
              group.type(),
              group.coordinator(),
              lag,
              seconds,
              previous.catchUp(group.group(), nanos, lag, seconds),
              partitions,
              null,
              group.unknown());
        })
        .toList();
  }

  private static PartitionLag with(PartitionLag lag, @Nullable NextRecord unread, long nowMs) {
    if (unread == null || lag.lag() == null) {
      return lag;
    }
    boolean isEnd = unread.kind() == NextRecord.Kind.NONE;
    Long timeMs = unread.timeMs();
    return new PartitionLag(
        lag.topic(),
        lag.partition(),
        lag.committed(),
        lag.end(),
        isEnd ? Long.valueOf(0) : Long.valueOf(Math.min(lag.lag(), left(lag, unread))),
        isEnd
            ? Long.valueOf(0)
            : timeMs == null
                ? null
                : Long.valueOf(TimeUnit.MILLISECONDS.toSeconds(Math.max(0, nowMs - timeMs))));
  }

  /** Offsets from the next record to the end, at least that record's own. */
  private static long left(PartitionLag lag, NextRecord unread) {
    return lag.end() == null ? Long.MAX_VALUE : Math.max(1, lag.end() - unread.offset());
  }

  private record Behind(Position position, PartitionLag lag) {}

  /** The partition with most unread records of each group, then the second one, and so on. */
  private static List<Behind> behind(List<GroupLag> groups) {
    List<List<Behind>> byRank = new ArrayList<>();
    for (GroupLag group : groups.stream().sorted(GroupLag.BY_LAG).toList()) {
      List<PartitionLag> partitions =
          group.partitions().stream()
              .filter(one -> one.hasOffset() && one.lag() != null && one.lag() > 0)
              .sorted(Comparator.comparingLong(PartitionLag::knownLag).reversed())
              .toList();
      for (int rank = 0; rank < partitions.size(); rank++) {
        if (rank == byRank.size()) {
          byRank.add(new ArrayList<>());
        }
        PartitionLag lag = partitions.get(rank);
        byRank.get(rank).add(new Behind(position(group, lag), lag));
      }
    }
    return byRank.stream().flatMap(List::stream).toList();
  }

  /** Share groups get uncommitted records, unless share.isolation.level says otherwise. */
  private static Position position(GroupLag group, PartitionLag lag) {
    return new Position(
        new TopicPartition(lag.topic(), lag.partition()),
        lag.committed(),
        !group.type().equalsIgnoreCase(ListedGroups.SHARE));
  }

  private static boolean isHeld(@Nullable NextRecord next) {
    return next != null && next.kind() == NextRecord.Kind.TRANSACTION;
  }

  /** Names the transactions that hold groups. */
  private CompletionStage<List<GroupLag>> withTransactions(
      ClusterState state, Map<Position, NextRecord> next, List<GroupLag> groups) {
    Map<String, List<TopicPartition>> held = new HashMap<>();
    groups.forEach(group -> {
      List<TopicPartition> partitions =
          group.partitions().stream()
              .filter(one -> one.seconds() != null && one.seconds() >= HELD_S_MIN)
              .filter(one -> isHeld(next.get(position(group, one))))
              .sorted(Comparator.comparing(PartitionLag::seconds).reversed())
              .map(one -> new TopicPartition(one.topic(), one.partition()))
              .toList();
      if (!partitions.isEmpty()) {
        held.put(group.group(), partitions);
      }
    });
    Set<TopicPartition> seen = PartitionOrder.newSet();
    return held.isEmpty()
        ? CompletableFuture.completedFuture(groups)
        : transactions
            .read(state, held.values().stream().flatMap(List::stream).filter(seen::add).toList())
            .thenApply(found ->
                groups.stream()
                    .map(group ->
                        held.getOrDefault(group.group(), List.of()).stream()
                            .map(found::get)
                            .filter(Objects::nonNull)
                            .findFirst()
                            .map(group::withHolder)
                            .orElse(group))
                    .toList());
  }
}
