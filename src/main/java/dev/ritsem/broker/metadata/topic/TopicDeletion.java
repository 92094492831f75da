package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.log.config.TopicSettings;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.DuplicateNames;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quota.MutationQuotas.Charge;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The controller's logic for DeleteTopics requests, with names or ids. Valid topics are deleted
 * even if others are rejected.
 */
final class TopicDeletion {
  private static final String REMOTE_STORAGE = TopicSettings.REMOTE_STORAGE_ENABLE.name();

  private final ControllerSettings settings;
  private final DeletedTopicControl deleted;

  TopicDeletion(ControllerSettings settings, DeletedTopicControl deleted) {
    this.settings = settings;
    this.deleted = deleted;
  }

  ControllerResult<List<TopicResult>> delete(
      ClusterImage image, List<TopicRef> topics, String account, Charge charge) {
    if (!settings.topicDeletionEnabled()) {
      throw new WireException(ErrorCode.TOPIC_DELETION_DISABLED, "Topic deletion is disabled.");
    }
    RequestLimits.checkEntries(topics);
    Request request = new Request(image, topics);
    List<TopicResult> results = new ArrayList<>();
    List<MetadataEvent> events = new ArrayList<>();
    Set<TopicRef> answered = new HashSet<>();
    for (TopicRef ref : topics) {
      boolean repeatedAnswer = request.isRepeated(ref) && !answered.add(ref);
      if (repeatedAnswer || request.isNamedToo(ref)) {
        continue;
      }
      try {
        TopicImage topic = request.resolve(ref);
        checkUnprotected(topic);
        checkNoSegmentsAreLost(image, topic);
        SchemasTopic.checkDeletion(topic);
        charge.partitions(topic.partitions().size());
        events.add(deleted.deletionOf(topic, account));
        results.add(
            TopicResult.success(
                topic.name(),
                topic.id(),
                topic.partitions().size(),
                topic.replicationFactor(),
                Map.of()));
      } catch (WireException e) {
        results.add(
            TopicResult.failure(ref.name(), request.givenId(ref), e.error(), e.getMessage()));
      }
    }
    RequestLimits.checkEvents(events);
    events.addAll(deleted.makeRoom(image, image.applyAll(events)));
    return new ControllerResult<>(events, results);
  }

  private static void checkUnprotected(TopicImage topic) {
    if (topic.own(TopicSettings.DELETION_PROTECTION)) {
      throw new WireException(
          ErrorCode.POLICY_VIOLATION,
          "Topic %s is protected from deletion. To delete it, first set %s=false."
              .formatted(topic.name(), TopicSettings.DELETION_PROTECTION.name()));
    }
  }

  /** Only this topic knows where the segments in the remote storage are. */
  private static void checkNoSegmentsAreLost(ClusterImage image, TopicImage topic) {
    if (topic.name().equals(SystemTopics.REMOTE_LOG_METADATA)) {
      DeletedTopicsImage.allUnpurged(image)
          .filter(TopicImage::isTiered)
          .findFirst()
          .ifPresent(tiered -> {
            throw new WireException(
                ErrorCode.INVALID_REQUEST,
                "Deleting %s would lose the tiered records of topic %s; delete and purge the topics with %s=true first."
                    .formatted(topic.name(), tiered.name(), REMOTE_STORAGE));
          });
    }
  }

  /** The topics of a request, with detection of duplicates. */
  private static final class Request {
    private final ClusterImage image;
    private final Set<TopicRef> repeated;
    private final Set<TopicId> givenIds = new HashSet<>();
    private final Set<String> givenNames = new HashSet<>();

    Request(ClusterImage image, List<TopicRef> topics) {
      this.image = image;
      this.repeated = DuplicateNames.in(topics);
      topics.stream()
          .map(TopicRef::id)
          .filter(id -> !id.equals(TopicId.ZERO))
          .forEach(givenIds::add);
      topics.stream().map(TopicRef::name).filter(Objects::nonNull).forEach(givenNames::add);
    }

    /** Whether another entry has the name of the topic with this id; that one answers for both. */
    boolean isNamedToo(TopicRef ref) {
      TopicImage topic = ref.name() == null ? TopicsImage.of(image).find(ref.id()) : null;
      return topic != null && givenNames.contains(topic.name());
    }

    /** The id that the request has for the topic, here or in another entry. */
    TopicId givenId(TopicRef ref) {
      TopicImage topic = ref.name() == null ? null : TopicsImage.of(image).find(ref.name());
      return topic != null && givenIds.contains(topic.id()) ? topic.id() : ref.id();
    }

    boolean isRepeated(TopicRef ref) {
      return repeated.contains(ref);
    }

    TopicImage resolve(TopicRef ref) {
      String name = ref.name();
      boolean byId = !ref.id().equals(TopicId.ZERO);
      if (name == null && !byId) {
        throw invalid("Neither topic name nor id were specified.");
      }
      if (name != null && byId) {
        throw invalid("You may not specify both topic name and topic id.");
      }
      if (isRepeated(ref)) {
        throw invalid(byId ? "Duplicate topic id." : "Duplicate topic name.");
      }
      TopicImage topic =
          byId
              ? TopicsImage.of(image).find(ref.id())
              : TopicsImage.of(image).find(Objects.requireNonNull(name));
      if (topic == null) {
        throw byId
            ? new WireException(
                ErrorCode.UNKNOWN_TOPIC_ID, "This server does not host this topic ID.")
            : new WireException(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                "This server does not host this topic-partition.");
      }
      if (!byId && givenIds.contains(topic.id())) {
        throw invalid("The provided topic name maps to an ID that was already supplied.");
      }
      return topic;
    }

    private static WireException invalid(String message) {
      return new WireException(ErrorCode.INVALID_REQUEST, message);
    }
  }
}
