package dev.ritsem.broker.metadata.link;

import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.link.LinkEvent.MirrorCreated;
import dev.ritsem.broker.metadata.link.LinkRequest.SourceTopic;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.MirrorTopics;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.LinkDefinition;
import dev.ritsem.wire.calls.Original;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The controller's decision about one topic of a link's source. */
record MirrorDecisions(
    MirrorTopics topics,
    ClusterImage image,
    LinkDefinition link,
    SourceTopic source,
    PolicyVerdicts policies) {
  /**
   * The events that give the topic a mirror with its shape.
   *
   * @throws WireException with the reason for operators
   */
  List<MetadataEvent> follow(long nowMs) {
    if (source.shape().leaderEpoch() > MirrorTopics.SOURCE_EPOCH_MAX
        || source.shape().partitions() > RequestLimits.PARTITIONS_MAX) {
      throw WireException.invalidRequest("It has too many partitions, or too high a leader epoch.");
    }
    TopicImage topic = TopicsImage.of(image).find(link.prefix() + source.name());
    if (topic == null) {
      return create(nowMs);
    }
    if (MirrorTopics.linkOf(topic).isEmpty()
        && source.originals().getFirst().equals(here(topic.id()))) {
      throw WireException.invalidRequest(
          "The source has this cluster's ID. Create the link in the cluster that is to get the copies.");
    }
    if (MirrorTopics.linkOf(topic).isEmpty() && isCopyOf(topic.id())) {
      return demote(topic);
    }
    Mirror mirror = LinksImage.of(image).mirrors().get(topic.id());
    if (mirror == null || !MirrorTopics.linkOf(topic).equals(link.name())) {
      throw WireException.invalidRequest(
          topic.name().equals(SystemTopics.SCHEMAS)
              ? "This cluster has schemas of its own, whose IDs would collide. Delete its topic, or create the link with a pattern that does not match it."
              : "This cluster has another topic named %s. Delete it to mirror the source's."
                  .formatted(topic.name()));
    }
    if (!mirror.sourceId().equals(source.id())) {
      throw WireException.invalidRequest(
          "The source has deleted it and created it again. Delete the mirror %s to copy the new topic."
              .formatted(topic.name()));
    }
    return topics.follow(image, topic, source.shape(), policies);
  }

  /** Whether the source's topic descends from one of this cluster. */
  private boolean isCopyOf(TopicId own) {
    return source.originals().stream().skip(1).anyMatch(here(own)::equals);
  }

  private Original here(TopicId topic) {
    return new Original(image.clusterId(), topic);
  }

  private List<MetadataEvent> create(long nowMs) {
    int replicationFactor =
        link.replicationFactor() > 0
            ? link.replicationFactor()
            : Math.min(source.replicationFactor(), BrokersImage.of(image).byId().size());
    TopicCreated created =
        topics.create(
            image,
            MirrorTopics.marks(link.name(), source.originals()),
            link.prefix() + source.name(),
            link.prefix().isEmpty() && isNewHere(image, source.originals()) ? source.id() : null,
            replicationFactor,
            source.shape(),
            policies);
    return List.of(created, mirrorCreated(created.topic(), nowMs));
  }

  /** A broker that was down may still have the files of an earlier topic with this ID. */
  static boolean isNewHere(ClusterImage image, List<Original> originals) {
    TopicId id = originals.getFirst().topicId();
    return LinksImage.of(image).mirrors().get(id) == null
        && DeletedTopicsImage.findUnpurged(image, id) == null
        && !originals.contains(new Original(image.clusterId(), id))
        && originals.size() <= Original.KEPT_MAX;
  }

  /**
   * Reverses the roles of a topic and its copy. The next decision completes it if a failover cuts
   * the events.
   */
  private List<MetadataEvent> demote(TopicImage topic) {
    if (!link.reverses()) {
      throw WireException.invalidRequest(
          "It is a copy of this cluster's topic. To make that its mirror, delete the link and use 'ritsem link reverse'.");
    }
    if (source.isMirror() || !source.shape().succeeds(topic)) {
      throw WireException.invalidRequest(
          "This cluster's topic is the newer one. A link can only be reversed after the other cluster has been promoted.");
    }
    if (topic.partitions().size() > source.shape().partitions()) {
      throw WireException.invalidRequest(
          "This cluster's topic has more partitions. Save their records and delete it, or add them at the source.");
    }
    // It is not known since when the source has compacted records that the topic lacks.
    List<MetadataEvent> events =
        new ArrayList<>(
            List.of(
                mirrorCreated(topic, 0),
                MirrorTopics.demote(topic, MirrorTopics.marks(link.name(), source.originals()))));
    ClusterImage demoted = image.applyAll(events);
    events.addAll(
        topics.follow(
            demoted,
            Objects.requireNonNull(TopicsImage.of(demoted).find(topic.id())),
            source.shape(),
            policies));
    return events;
  }

  private MetadataEvent mirrorCreated(TopicImage topic, long caughtUpAtMs) {
    return new MirrorCreated(
        new Mirror(topic.id(), source.name(), source.id(), caughtUpAtMs, List.of()));
  }
}
