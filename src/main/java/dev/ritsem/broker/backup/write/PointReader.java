package dev.ritsem.broker.backup.write;

import dev.ritsem.base.OffsetRange;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterSnapshot;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedAccess;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedGroup;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedOffset;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedTopic;
import dev.ritsem.broker.backup.ClusterTopology;
import dev.ritsem.broker.backup.SourceCatalogue;
import dev.ritsem.broker.copy.CopiedOffsets;
import dev.ritsem.broker.copy.PartitionOffsets;
import dev.ritsem.broker.copy.PartitionOffsets.Wanted;
import dev.ritsem.broker.copy.SourceConfigs;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.server.delivery.DelayedDelivery;
import dev.ritsem.wire.routing.ClusterClient;
import dev.ritsem.wire.routing.Responses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the state of a cluster that a restore point is to have. The order makes the point
 * consistent:
 *
 * <ol>
 *   <li>log start offsets, so that the point has what its consumers have yet to read;
 *   <li>while commits are held: group offsets, and then end offsets, so that no group is ahead of
 *       the records, or of its own output;
 *   <li>the end offsets of schemas and delay topics, to which the other records refer.
 * </ol>
 *
 * <p>What cannot be read keeps its value from the point before, and makes the point partial.
 */
final class PointReader {
  private final ClusterClient cluster;
  private final BackupThreads threads;
  private final SourceCatalogue catalogue;
  private final ClusterSnapshot before;
  private final PointProblems problems;
  private final Map<TopicId, SourceConfigs> configs = new HashMap<>();
  private final Map<String, Errors> refusals = new HashMap<>();

  /**
   * The result.
   *
   * @param snapshot whose topics have no ranges yet
   * @param offsets of the partitions that could be read
   */
  record Target(
      long timeMs,
      ClusterTopology topology,
      ClusterSnapshot snapshot,
      Map<TopicPartition, OffsetRange> offsets,
      boolean isAtomic) {}

  PointReader(
      ClusterClient cluster,
      BackupThreads threads,
      ClusterSnapshot before,
      PointProblems problems) {
    this.cluster = cluster;
    this.threads = threads;
    this.catalogue = new SourceCatalogue(cluster, threads);
    this.before = before;
    this.problems = problems;
  }

  /** Throws a KafkaException if not even the topics can be read. */
  Target read() {
    SavedAccess access = orOld("ACLs, users and quotas", catalogue::access, before.access());
    var clusterConfigs =
        orOld("cluster configs", catalogue::clusterConfigs, before.clusterConfigs());
    var groupConfigs = orOld("group configs", catalogue::groupConfigs, before.groupConfigs());
    // Reading many configs takes a while, and a topic that is created after the list spoils the
    // point.
    readConfigs(ClusterTopology.read(cluster, threads));
    ClusterTopology topology = ClusterTopology.read(cluster, threads);
    readConfigs(topology);
    List<SavedTopic> topics = topics(topology);
    List<Wanted> partitions = partitions(topology, topics);
    Map<Boolean, List<Wanted>> byTurn =
        partitions.stream().collect(Collectors.partitioningBy(PointReader::isReferredTo));
    Map<TopicPartition, Long> starts = offsets(partitions, PartitionOffsets.Kind.LOG_START);

    ClusterHold hold = new ClusterHold(cluster, threads, topology, problems);
    hold.begin();
    List<SavedGroup> groups =
        orOld("group offsets", () -> groups(topology, topics), before.groups());
    Map<TopicPartition, Long> ends = new HashMap<>();
    for (boolean isReferredTo : List.of(false, true)) {
      ends.putAll(
          offsets(
              Objects.requireNonNull(byTurn.get(isReferredTo)),
              PartitionOffsets.Kind.HIGH_WATERMARK));
    }
    // Nothing that has happened after this time is in the point.
    long timeMs = threads.nowMs();
    // The transactions of a mirror are decided elsewhere.
    boolean isAtomic =
        hold.end(topics) && topics.stream().noneMatch(topic -> topic.configs().isMirror());

    Map<TopicPartition, OffsetRange> offsets = new HashMap<>();
    ends.forEach((partition, end) ->
        Optional.ofNullable(starts.get(partition))
            .ifPresent(
                start -> offsets.put(partition, new OffsetRange(Math.min(start, end), end))));
    return new Target(
        timeMs,
        topology,
        new ClusterSnapshot(topics, groups, access, clusterConfigs, groupConfigs),
        offsets,
        isAtomic);
  }

  private static boolean isReferredTo(Wanted one) {
    return one.partition().topic().equals(SystemTopics.SCHEMAS)
        || DelayedDelivery.targetOf(one.partition().topic()).isPresent();
  }

  private <T> T orOld(String what, Supplier<T> reading, T old) {
    try {
      return reading.get();
    } catch (KafkaException e) {
      problems.add("%s are those of an earlier point, if any: %s".formatted(what, e.getMessage()));
      return old;
    }
  }

  private void readConfigs(ClusterTopology topology) {
    Map<String, TopicId> ids = new TreeMap<>();
    topology
        .topics()
        .forEach(topic -> ids.put(ClusterTopology.nameOf(topic), ClusterTopology.idOf(topic)));
    ids.values().removeIf(configs::containsKey);
    catalogue
        .topicConfigs(List.copyOf(ids.keySet()), refusals::put)
        .forEach((name, own) -> configs.put(Objects.requireNonNull(ids.get(name)), own));
  }

  /** A topic that is being restored is not a part of the cluster yet. */
  private List<SavedTopic> topics(ClusterTopology topology) {
    Map<TopicId, SourceConfigs> old =
        before.topics().stream().collect(Collectors.toMap(SavedTopic::id, SavedTopic::configs));
    List<SavedTopic> topics = new ArrayList<>();
    for (MetadataResponseTopic topic : topology.topics()) {
      TopicId id = ClusterTopology.idOf(topic);
      SourceConfigs own = configs.getOrDefault(id, old.get(id));
      if (!configs.containsKey(id)) {
        problems.add(
            "configs cannot be read (%s)".formatted(refusals.get(topic.name())),
            ClusterTopology.nameOf(topic));
      }
      if (own == null || topic.partitions().isEmpty()) {
        problems.add("topics are left out", ClusterTopology.nameOf(topic));
        continue;
      }
      if (own.isBeingRestored()) {
        continue;
      }
      topics.add(
          new SavedTopic(
              ClusterTopology.nameOf(topic),
              id,
              // A partition that is being moved has more.
              topic.partitions().stream()
                  .mapToInt(one -> one.replicaNodes().size())
                  .min()
                  .orElseThrow(),
              topic.partitions().stream()
                  .mapToInt(MetadataResponsePartition::leaderEpoch)
                  .reduce(0, Math::max),
              own,
              List.of()));
    }
    return topics;
  }

  private List<Wanted> partitions(ClusterTopology topology, List<SavedTopic> topics) {
    List<Wanted> all = new ArrayList<>();
    for (SavedTopic topic : topics) {
      for (int number = 0; number < topology.partitionsOf(topic.name()); number++) {
        Wanted leader = topology.leaderOf(new PartitionRef(topic.id(), number));
        if (leader == null) {
          problems.add(
              "the newest records are missing (no leader)",
              new TopicPartition(topic.name(), number));
        } else {
          all.add(leader);
        }
      }
    }
    return all;
  }

  private Map<TopicPartition, Long> offsets(List<Wanted> partitions, PartitionOffsets.Kind kind) {
    Responses<TopicPartition, Long> found =
        threads.await(PartitionOffsets.list(cluster.brokers(), partitions, kind));
    new TreeMap<>(found.failures())
        .forEach((partition, failure) ->
            problems.add(
                "the newest records are missing (%s)".formatted(Errors.forException(failure)),
                partition));
    return found.values();
  }

  private List<SavedGroup> groups(ClusterTopology topology, List<SavedTopic> topics) {
    if (CopiedOffsets.Reading.lacksCoordinator(topology.metadata())) {
      throw new CoordinatorNotAvailableException("A partition of __consumer_offsets has no leader");
    }
    Map<String, TopicId> ids =
        topics.stream().collect(Collectors.toMap(SavedTopic::name, SavedTopic::id));
    CopiedOffsets found =
        threads.await(
            new CopiedOffsets.Reading(
                    cluster,
                    group -> true,
                    partition -> ids.containsKey(partition.topic()),
                    /* requireStable= */ false)
                .run(Runnable::run));
    List<SavedGroup> groups = new ArrayList<>();
    found
        .byGroup()
        .forEach((group, offsets) -> {
          List<SavedOffset> saved = new ArrayList<>();
          offsets.forEach((partition, one) ->
              saved.add(
                  new SavedOffset(
                      Objects.requireNonNull(ids.get(partition.topic())),
                      partition.partition(),
                      one.offset(),
                      one.leaderEpoch().orElse(-1),
                      one.metadata())));
          groups.add(new SavedGroup(group, found.shareGroups().contains(group), saved));
        });
    return groups;
  }
}
