package dev.ritsem.broker.backup.restore;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupException;
import dev.ritsem.broker.backup.BackupThreads;
import dev.ritsem.broker.backup.ClusterSnapshot;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedGroup;
import dev.ritsem.broker.backup.ClusterSnapshot.SavedTopic;
import dev.ritsem.broker.backup.ClusterTopology;
import dev.ritsem.broker.backup.SourceCatalogue;
import dev.ritsem.broker.backup.restore.RestoreOptions.Part;
import dev.ritsem.broker.copy.SourceConfigs;
import dev.ritsem.broker.log.config.TopicSetting;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.wire.calls.BackupMessages.RestoredTopic;
import dev.ritsem.wire.calls.LinkConfigs;
import dev.ritsem.wire.calls.Original;
import dev.ritsem.wire.routing.ClusterClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a restore does.
 *
 * @param rest the groups, access rules and configs that it restores; without topics
 * @param resumes whether an interrupted restore has created some of the topics
 */
public record RestorePlan(
    PointContent content, List<PlannedTopic> topics, ClusterSnapshot rest, boolean resumes) {
  /** Records that expire sooner than this after the restore would surprise its operator. */
  private static final Duration EXPIRY_NOTICE = Duration.ofHours(1);

  private static final List<String> NEVER_RESTORED =
      List.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

  /**
   * A topic.
   *
   * @param expiresBy the config by which its oldest records expire at once; empty if none do
   */
  public record PlannedTopic(
      SavedTopic saved, RestoredTopic restored, long sizeInBytes, String expiresBy) {}

  /** The mark of the topics while they are restored. */
  String mark() {
    return markOf(content.point());
  }

  private static String markOf(BackupEntry point) {
    return LinkConfigs.RESTORE + point.time();
  }

  public long sizeInBytes() {
    return topics.stream().mapToLong(PlannedTopic::sizeInBytes).sum();
  }

  /**
   * Plans a restore. Changes nothing.
   *
   * @throws BackupException if it is not possible
   */
  public static RestorePlan of(
      PointContent all, RestoreOptions options, ClusterClient cluster, BackupThreads threads) {
    PointContent content = all.only(options.topics());
    requireTopics(content, options);
    ClusterTopology topology = ClusterTopology.read(cluster, threads);
    List<RestoredTopic> wanted =
        content.snapshot().topics().stream()
            .map(topic -> restored(topic, content.point(), options, topology.brokers().size()))
            .toList();
    Map<String, SourceConfigs> present = present(topology, wanted, options, cluster, threads);
    Map<String, RestoredTopic> byName =
        wanted.stream().collect(Collectors.toMap(RestoredTopic::name, topic -> topic));
    present.forEach(
        (name, configs) -> requireOwn(name, configs, byName.get(name), content.point()));

    Map<String, PointContent.Extent> extents = content.survey();
    List<PlannedTopic> topics = new ArrayList<>();
    for (RestoredTopic topic : wanted) {
      PointContent.Extent extent =
          extents.getOrDefault(topic.sourceName(), PointContent.Extent.NONE);

      topics.add(
          new PlannedTopic(
              content.snapshot().topics().get(topics.size()),
              topic,
              extent.sizeInBytes(),
              expiry(
                  topic.configs(),
                  threads.nowMs() + EXPIRY_NOTICE.toMillis() - extent.oldestMs())));
    }
    return new RestorePlan(
        content, topics, rest(content.snapshot(), options), /* resumes= */ !present.isEmpty());
  }

  private static void requireTopics(PointContent content, RestoreOptions options) {
    Set<String> unknown = new TreeSet<>(options.topics());
    content.snapshot().topics().forEach(topic -> unknown.remove(topic.name()));
    if (!unknown.isEmpty()) {
      throw new BackupException(
          "restore point %s has no topic %s. If it was deleted, choose an earlier time"
              .formatted(content.point().time(), String.join(", ", unknown)));
    }
  }

  private static RestoredTopic restored(
      SavedTopic topic, BackupEntry point, RestoreOptions options, int brokers) {
    Map<String, String> configs = new TreeMap<>(topic.configs().own());
    // Other distributions of Kafka have configs of their own.
    configs
        .keySet()
        .removeIf(name ->
            TopicSettings.find(name) == null
                || LinkConfigs.ALL.contains(name)
                || NEVER_RESTORED.contains(name));
    if (!topic.name().equals(SystemTopics.SCHEMAS)) {
      options
          .configs()
          .forEach((name, value) ->
              configs.compute(name, (same, old) -> value.isEmpty() ? null : value));
    }
    return new RestoredTopic(
        Objects.requireNonNullElse(options.newName(), topic.name()),
        topic.name(),
        Stream.concat(
                Stream.of(new Original(point.clusterId(), topic.id())),
                topic.configs().copiedFrom().stream())
            .toList(),
        topic.partitions().size(),
        options.replicationFactor() > 0
            ? options.replicationFactor()
            : Math.min(topic.replicationFactor(), brokers),
        topic.leaderEpoch(),
        configs);
  }

  /** The topics that are in the way, unless they are of the same restore. */
  private static Map<String, SourceConfigs> present(
      ClusterTopology topology,
      List<RestoredTopic> wanted,
      RestoreOptions options,
      ClusterClient cluster,
      BackupThreads threads) {
    Set<String> names = wanted.stream().map(RestoredTopic::name).collect(Collectors.toSet());
    List<String> present =
        topology.topics().stream()
            .map(ClusterTopology::nameOf)
            .filter(name ->
                names.contains(name)
                    || (options.topics().isEmpty() && !name.equals(SystemTopics.SCHEMAS)))
            .toList();
    return new SourceCatalogue(cluster, threads)
        .topicConfigs(
            present, (name, error) -> ClusterClient.throwIfFailed(error.code(), name, null));
  }

  private static String markIn(SourceConfigs configs) {
    return configs.own().getOrDefault(LinkConfigs.LINK, "");
  }

  private static void requireOwn(
      String name, SourceConfigs found, @Nullable RestoredTopic wanted, BackupEntry point) {
    String mark = markIn(found);
    if (wanted == null) {
      throw new BackupException(
          "the cluster has topics, such as %s. Restore a whole cluster into an empty one, or choose topics with --topic"
              .formatted(name));
    }
    boolean isCopy =
        found.copiedFrom().stream().limit(1).anyMatch(wanted.originals().getFirst()::equals);
    if (isCopy && mark.equals(markOf(point))) {
      return;
    }
    if (isCopy && mark.isEmpty()) {
      throw new BackupException(
          "topic %s exists, and is already a copy of the one in the backup. If a restore has finished, there is nothing to resume"
              .formatted(name));
    }
    throw new BackupException(
        mark.startsWith(LinkConfigs.RESTORE)
            ? "topic %s is being restored from another point. Resume that with --at %s, or delete the topic"
                .formatted(name, mark.substring(LinkConfigs.RESTORE.length()))
            : "topic %s exists. Delete it first, choose other topics with --topic, or restore it under another name with --as"
                .formatted(name));
  }

  private static String expiry(Map<String, String> configs, long ageMs) {
    boolean deletes = TopicSettings.own(TopicSettings.CLEANUP_POLICY, configs).contains("delete");
    return Stream.of(TopicSettings.RECORD_TTL_MS, TopicSettings.RETENTION_MS)
        .filter(setting -> deletes || setting.equals(TopicSettings.RECORD_TTL_MS))
        .filter(setting ->
            TopicSettings.own(setting, configs) >= 0
                && TopicSettings.own(setting, configs) <= ageMs)
        .map(TopicSetting::name)
        .findFirst()
        .orElse("");
  }

  private static ClusterSnapshot rest(ClusterSnapshot all, RestoreOptions options) {
    Set<TopicId> ids = all.topics().stream().map(SavedTopic::id).collect(Collectors.toSet());
    List<SavedGroup> groups =
        all.groups().stream()
            .map(group ->
                new SavedGroup(
                    group.name(),
                    group.isShareGroup(),
                    group.offsets().stream().filter(one -> ids.contains(one.topicId())).toList()))
            .filter(group -> options.includes(Part.GROUPS) && !group.offsets().isEmpty())
            .toList();
    ClusterSnapshot configs = options.includes(Part.CONFIGS) ? all : ClusterSnapshot.EMPTY;
    return new ClusterSnapshot(
        List.of(),
        groups,
        (options.includes(Part.ACCESS) ? all : ClusterSnapshot.EMPTY).access(),
        configs.clusterConfigs(),
        configs.groupConfigs());
  }
}
