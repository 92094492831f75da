package dev.ritsem.broker.link;

import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.limit.ClientPattern;
import dev.ritsem.broker.copy.CopiedOffsets;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Reads the offsets of a source's groups, and commits them in this cluster. On the link's thread.
 */
final class GroupOffsetCopy {
  /** Offsets that do not change are committed again before they can expire. */
  private static final long RECOMMIT_MS = Duration.ofDays(1).toMillis();

  private final LinkDefinition link;
  private final ClientPattern pattern;
  private final Executor thread;
  private final SourceCluster source;
  private final ClusterClient here;

  /** The last point whose offsets were committed, without the groups for which that has failed. */
  private @Nullable RestorePoint committed;

  private long allCommittedMs;

  /**
   * The offsets by group.
   *
   * @param shareGroups those whose offsets are start offsets
   * @param unstable for how many groups an open transaction has further ones
   */
  record Read(
      SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> offsets,
      Set<String> shareGroups,
      int unstable) {}

  GroupOffsetCopy(LinkDefinition link, Executor thread, SourceCluster source, ClusterClient here) {
    this.link = link;
    this.pattern = ClientPattern.compile(link.groups());
    this.thread = thread;
    this.source = source;
    this.here = here;
  }

  /**
   * Reads the offsets, and gives groups and topics the names that they have here.
   *
   * @param requireStable leaves out the partitions for which a transaction has an offset (KIP-447)
   */
  CompletionStage<Read> read(Set<TopicPartition> mirrors, boolean requireStable) {
    return source.ask(cluster -> {
      CopiedOffsets.Reading reading =
          new CopiedOffsets.Reading(
              cluster,
              pattern::matches,
              partition -> mirrors.contains(mirrorOf(partition)),
              requireStable);
      return reading.run(thread).thenApply(found -> renamed(found, reading.unstableGroups()));
    });
  }

  private Read renamed(CopiedOffsets found, int unstable) {
    CopiedOffsets copy = new CopiedOffsets();
    found
        .byGroup()
        .forEach((group, offsets) ->
            offsets.forEach((partition, offset) ->
                copy.put(link.prefix() + group, mirrorOf(partition), offset)));
    found.shareGroups().forEach(group -> copy.shareGroups().add(link.prefix() + group));
    return new Read(copy.byGroup(), copy.shareGroups(), unstable);
  }

  private TopicPartition mirrorOf(TopicPartition partition) {
    return new TopicPartition(link.prefix() + partition.topic(), partition.partition());
  }

  /** The next commit has all offsets, because consumers of the mirrors may have replaced some. */
  void forgetCommitted() {
    committed = null;
  }

  /**
   * Commits the offsets that have changed since the last point.
   *
   * @param mayCommit checked before each step
   * @return a problem for each group that has not got them
   */
  CompletionStage<List<String>> commit(RestorePoint point, BooleanSupplier mayCommit) {
    RestorePoint before = committed;
    boolean commitsAll =
        before == null
            || !before.mirrors().equals(point.mirrors())
            || Math.abs(point.timeMs() - allCommittedMs) >= RECOMMIT_MS;
    List<String> changed =
        point.offsets().keySet().stream()
            .filter(group ->
                before == null
                    || commitsAll
                    || !Objects.equals(point.offsets().get(group), before.offsets().get(group)))
            .toList();

    // The outcome of a commit can be unknown.
    committed = null;
    Runnable check =
        () -> {
          if (!mayCommit.getAsBoolean()) {
            throw new IllegalStateException("This broker no longer copies the link's offsets");
          }
        };
    return withinEnds(point, changed)
        .commit(here, changed, check, thread)
        .thenApplyAsync(
            failures -> {
              SortedMap<String, SortedMap<TopicPartition, OffsetAndMetadata>> offsets =
                  new TreeMap<>(point.offsets());
              offsets.keySet().removeAll(failures.keySet());
              committed =
                  new RestorePoint(
                      point.timeMs(),
                      point.timeMs(),
                      offsets,
                      point.shareGroups(),
                      new TreeMap<>(),
                      point.mirrors());
              allCommittedMs = commitsAll ? point.timeMs() : allCommittedMs;
              return failures.entrySet().stream()
                  .map(one ->
                      "Cannot copy the offsets of group %s: %s"
                          .formatted(one.getKey(), CopiedOffsets.reason(one.getValue())))
                  .toList();
            },
            thread);
  }

  /** An offset past the end would skip the records that are written there after a promotion. */
  private static CopiedOffsets withinEnds(RestorePoint point, List<String> groups) {
    CopiedOffsets limited = new CopiedOffsets(new TreeMap<>(), point.shareGroups());
    for (String group : groups) {
      Objects.requireNonNull(point.offsets().get(group))
          .forEach((partition, offset) -> {
            long end = Objects.requireNonNull(point.ends().get(partition));
            limited.put(
                group,
                partition,
                new OffsetAndMetadata(
                    Math.min(offset.offset(), end), offset.leaderEpoch(), offset.metadata()));
          });
    }
    return limited;
  }
}
