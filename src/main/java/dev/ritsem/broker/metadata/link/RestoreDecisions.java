package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.link.LinkEvent.MirrorCreated;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicNames;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.BackupMessages.RestoredTopic;
import dev.ritsem.wire.calls.BackupMessages.RestoredTopics;
import dev.ritsem.wire.calls.LinkConfigs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The controller's decisions about the topics of a restore. They are mirrors without a link, to
 * which the restore sends the batches.
 */
public record RestoreDecisions(
    MirrorTopics topics, RestoredTopics restore, PolicyVerdicts policies) {
  private static final int MARK_CHARACTERS_MAX = 64;

  /** Whether a restore has begun to fill a topic, and has not finished. */
  public static boolean isBeingRestored(TopicImage topic) {
    return MirrorTopics.linkOf(topic).startsWith(LinkConfigs.RESTORE);
  }

  static List<TopicImage> unfinished(ClusterImage image, List<TopicId> ids) {
    return ids.stream()
        .distinct()
        .map(id ->
            Optional.ofNullable(TopicsImage.of(image).find(id))
                .orElseThrow(
                    () -> WireException.invalidRequest("A topic of the restore was deleted.")))
        .filter(RestoreDecisions::isBeingRestored)
        .toList();
  }

  ControllerResult<List<TopicId>> begin(ClusterImage before, long nowMs) {
    check();
    ClusterImage image = before;
    List<MetadataEvent> events = new ArrayList<>();
    List<TopicId> ids = new ArrayList<>();
    for (RestoredTopic wanted : restore.topics()) {
      List<MetadataEvent> own;
      try {
        own = begin(image, wanted, nowMs);
      } catch (WireException e) {
        throw new WireException(e.error(), "Topic %s: %s".formatted(wanted.name(), e.getMessage()));
      }
      events.addAll(own);
      image = image.applyAll(own);
      ids.add(Objects.requireNonNull(TopicsImage.of(image).find(wanted.name())).id());
    }
    return new ControllerResult<>(events, ids);
  }

  private void check() {
    if (!restore.mark().startsWith(LinkConfigs.RESTORE)
        || restore.mark().length() > MARK_CHARACTERS_MAX) {
      throw WireException.invalidRequest("The name of the restore is malformed.");
    }
    if (restore.topics().stream().mapToLong(topic -> Math.max(1, topic.partitions())).sum()
        > RequestLimits.PARTITIONS_MAX) {
      throw RequestLimits.excessive();
    }
  }

  private List<MetadataEvent> begin(ClusterImage image, RestoredTopic wanted, long nowMs) {
    if (wanted.leaderEpoch() < 0
        || wanted.leaderEpoch() > MirrorTopics.SOURCE_EPOCH_MAX
        || SystemTopics.hasStateOfBrokers(wanted.name())) {
      throw WireException.invalidRequest("It is internal, or has an invalid leader epoch.");
    }
    MirrorTopics.Shape shape =
        new MirrorTopics.Shape(wanted.partitions(), wanted.leaderEpoch(), wanted.configs());
    Map<String, String> marks = MirrorTopics.marks(restore.mark(), wanted.originals());
    TopicImage present = TopicsImage.of(image).find(wanted.name());
    if (present != null && present.configs().entrySet().containsAll(marks.entrySet())) {
      return topics.follow(image, present, shape, policies);
    }
    TopicId source = wanted.originals().getFirst().topicId();
    boolean keepsId =
        wanted.name().equals(wanted.sourceName())
            && MirrorDecisions.isNewHere(image, wanted.originals());
    TopicCreated created =
        topics.create(
            image,
            marks,
            wanted.name(),
            keepsId ? source : null,
            wanted.replicationFactor(),
            shape,
            policies);
    TopicNames.validate(wanted.sourceName());
    // If a failover cuts the events, the ID must count as used.
    return List.of(
        new MirrorCreated(
            new Mirror(created.topic().id(), wanted.sourceName(), source, nowMs, List.of())),
        created);
  }
}
