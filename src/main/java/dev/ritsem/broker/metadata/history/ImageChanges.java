package dev.ritsem.broker.metadata.history;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.metadata.access.AclEvent;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.access.ScramEvent;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.config.BrokerConfigsImage;
import dev.ritsem.broker.metadata.config.DynamicBrokerSettings;
import dev.ritsem.broker.metadata.history.RecoveryChanges.Change;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.metadata.voter.VotersImage;
import dev.ritsem.wire.calls.RecordedChange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The differences between two images, in words. */
// Images share the objects that have not changed, of which there can be very many.
@SuppressWarnings("ReferenceEquality")
public final class ImageChanges {
  /** Single partitions that one change names; more are counted. */
  static final int PARTITIONS_NAMED = 3;

  private final long version;
  private final long nowMs;
  private final @Nullable String client;
  private final DynamicBrokerSettings settings;

  /** That the client has caused; none if the changes have several causes. */
  private final List<MetadataEvent> events;

  /** The latest, as many as the history keeps: one request can reset the configs of all topics. */
  private final Deque<RecordedChange> changes = new ArrayDeque<>();

  /** Changes of suspect logs by their text, then by partition. */
  private final Map<String, Map<String, Change>> damage = new TreeMap<>();

  private ImageChanges(
      long version,
      long nowMs,
      @Nullable String client,
      List<MetadataEvent> events,
      DynamicBrokerSettings settings) {
    this.version = version;
    this.nowMs = nowMs;
    this.client = client;
    this.events = events;
    this.settings = settings;
  }

  /**
   * The latest changes that led from one image to a later one.
   *
   * @param settings of brokers, some of which are secrets
   */
  public static List<RecordedChange> between(
      ClusterImage before, ClusterImage image, long nowMs, DynamicBrokerSettings settings) {
    ImageChanges found = new ImageChanges(image.version(), nowMs, null, List.of(), settings);
    found.compare(before, image);
    if (TopicsImage.of(before) != TopicsImage.of(image)) {
      found.topics(before, image);
    }
    found.addDamage();
    return List.copyOf(found.changes);
  }

  /**
   * The changes that a client has requested. Leaders that move because of them are not among them.
   */
  static List<RecordedChange> of(
      String client,
      ClusterImage before,
      ClusterImage image,
      List<MetadataEvent> events,
      long nowMs,
      DynamicBrokerSettings settings) {
    ImageChanges found = new ImageChanges(image.version(), nowMs, client, events, settings);
    found.compare(before, image);
    Set<TopicId> topics = new LinkedHashSet<>();
    for (MetadataEvent event : events) {
      if (event instanceof TopicEvent.TopicCreated created) {
        topics.add(created.topic().id());
      } else if (event instanceof TopicEvent.TopicDeleted deleted) {
        topics.add(deleted.topicId());
      } else if (event instanceof DeletedTopicEvent.TopicSoftDeleted deleted) {
        topics.add(deleted.topicId());
      } else if (event instanceof DeletedTopicEvent.TopicUndeleted undeleted) {
        topics.add(undeleted.topicId());
      } else if (event instanceof TopicEvent.PartitionsCreated grown) {
        topics.add(grown.topicId());
      } else if (event instanceof TopicEvent.TopicConfigsChanged changed) {
        topics.add(changed.topicId());
      } else if (event instanceof TopicEvent.PartitionsChanged changed) {
        changed.changes().forEach(change -> found.recovery(TopicsImage.of(before), change));
      }
    }
    for (TopicId id : topics) {
      found.topic(before, TopicsImage.of(image).find(id), id, new LeaderMoves());
    }
    found.addDamage();
    return List.copyOf(found.changes);
  }

  private void recovery(TopicsImage before, TopicEvent.PartitionChange change) {
    TopicImage topic = before.find(change.topicId());
    PartitionRegistration was = topic == null ? null : topic.partition(change.partition());
    if (topic != null && was != null) {
      noteDamage(
          topic,
          change.partition(),
          RecoveryChanges.requested(was.recovery(), change.registration().recovery()));
    }
  }

  private void noteDamage(TopicImage topic, int partition, List<Change> found) {
    for (Change change : found) {
      damage
          .computeIfAbsent(change.text(), text -> new TreeMap<>())
          .put(topic.name() + "-" + partition, change);
    }
  }

  private void addDamage() {
    damage.forEach((text, partitions) -> {
      if (partitions.size() > PARTITIONS_NAMED) {
        add(RecordedChange.DAMAGE, partitions.size() + " partitions", text);
      } else {
        partitions.forEach(
            (name, change) -> add(RecordedChange.DAMAGE, name, change.withOffsets()));
      }
    });
  }

  private void compare(ClusterImage before, ClusterImage image) {
    if (!Objects.equals(before.controllerId(), image.controllerId())
        && image.controllerId() != null) {
      add("node", "node " + image.controllerId(), "became the controller");
    }
    brokers(BrokersImage.of(before), BrokersImage.of(image));
    purges(before, image);
    voters(before.get(VotersImage.PART).voters(), image.get(VotersImage.PART).voters());
    brokerConfigs(before.get(BrokerConfigsImage.PART), image.get(BrokerConfigsImage.PART));
    access("ACLs", before.get(AclsImage.PART).acls(), image.get(AclsImage.PART).acls());
    access(
        "passwords of users",
        ScramImage.of(before).credentials(),
        ScramImage.of(image).credentials());
    access(
        "client quotas",
        before.get(ClientQuotasImage.PART).quotas(),
        image.get(ClientQuotasImage.PART).quotas());
  }

  private void add(String kind, String subject, String text) {
    if (changes.size() == HistoryImage.KEPT) {
      changes.remove();
    }
    changes.add(new RecordedChange(version, nowMs, kind, subject, text, client));
  }

  private void brokers(BrokersImage before, BrokersImage after) {
    for (BrokerRegistration broker : after.byId().values()) {
      BrokerRegistration old = before.find(broker.id());
      String subject = "node " + broker.id();
      if (old == null) {
        add("node", subject, "joined the cluster");
      } else if (!broker.fenced()
          && (old.fenced() || !old.incarnation().equals(broker.incarnation()))) {
        add("node", subject, "is up");
      } else if (!old.fenced() && broker.fenced()) {
        add("node", subject, "is down");
      } else if (!old.inControlledShutdown() && broker.inControlledShutdown()) {
        add("node", subject, "is stopping");
      } else if (old.isDemoted() != broker.isDemoted()) {
        add(
            "node",
            subject,
            broker.isDemoted() ? "is demoted: " + broker.demotion() : "is well again");
      }
    }
    before.byId().keySet().stream()
        .filter(id -> after.find(id) == null)
        .forEach(id -> add("node", "node " + id, "was removed from the cluster"));
  }

  private void voters(List<Voter> before, List<Voter> after) {
    if (!before.equals(after)) {
      String nodes =
          after.stream().map(voter -> voter.id().toString()).collect(Collectors.joining(", "));
      add("node", "voters of the metadata", "are now nodes " + nodes);
    }
  }

  private void purges(ClusterImage before, ClusterImage after) {
    if (DeletedTopicsImage.of(before) != DeletedTopicsImage.of(after)) {
      DeletedTopicsImage.of(before).all().stream()
          .filter(topic -> DeletedTopicsImage.findUnpurged(after, topic.id()) == null)
          .forEach(topic -> add("topic", topic.name(), "purged"));
    }
  }

  private void topics(ClusterImage before, ClusterImage image) {
    TopicsImage after = TopicsImage.of(image);
    LeaderMoves moved = new LeaderMoves();
    for (TopicImage topic : after.all()) {
      topic(before, topic, topic.id(), moved);
    }
    TopicsImage.of(before).all().stream()
        .filter(topic -> after.find(topic.id()) == null)
        .forEach(topic -> topic(before, null, topic.id(), moved));
    moved.describe((partitions, text) -> add(RecordedChange.LEADER, partitions, text));
  }

  private void topic(
      ClusterImage before, @Nullable TopicImage topic, TopicId id, LeaderMoves moved) {
    TopicImage old = TopicsImage.of(before).find(id);
    if (old == topic) {
      return;
    }
    if (topic == null) {
      add("topic", Objects.requireNonNull(old).name(), "deleted");
    } else if (DeletedTopicsImage.of(before).contains(id)) {
      add("topic", topic.name(), "undeleted");
    } else if (old == null) {
      add(
          "topic",
          topic.name(),
          topic.partitions().size() == 1
              ? "created with 1 partition"
              : "created with %s partitions".formatted(topic.partitions().size()));
    } else {
      changed(old, topic, moved);
    }
  }

  private void changed(TopicImage old, TopicImage topic, LeaderMoves moved) {
    int count = topic.partitions().size();
    if (count > old.partitions().size()) {
      add(
          "topic",
          topic.name(),
          "grew from %s to %s partitions".formatted(old.partitions().size(), count));
    }
    differences(old.configs(), topic.configs(), name -> false)
        .forEach(text -> add("config", topic.name(), text));
    for (int i = 0; i < old.partitions().size(); i++) {
      PartitionRegistration was = old.partitions().get(i);
      PartitionRegistration is = topic.partitions().get(i);
      noteDamage(topic, i, RecoveryChanges.lost(was.recovery(), is.recovery()));
      if (was != is && !Objects.equals(was.leader(), is.leader())) {
        moved.add(topic.name() + "-" + i, was.leader(), is.leader());
      }
    }
  }

  private void brokerConfigs(BrokerConfigsImage before, BrokerConfigsImage after) {
    if (before.equals(after)) {
      return;
    }
    differences(before.ofAll(), after.ofAll(), this::isSecret)
        .forEach(text -> add("config", "all nodes", text));
    TreeSet<BrokerId> ids = new TreeSet<>(before.brokers());
    ids.addAll(after.brokers());
    for (BrokerId id : ids) {
      differences(before.configs(id), after.configs(id), this::isSecret)
          .forEach(text -> add("config", "node " + id, text));
    }
  }

  /** Also those that only the plugins of another node know. */
  private boolean isSecret(String name) {
    Setting<?> setting = settings.find(name);
    return setting == null || setting.type() == Setting.Type.PASSWORD;
  }

  private static List<String> differences(
      Map<String, String> before, Map<String, String> after, Predicate<String> secret) {
    TreeSet<String> names = new TreeSet<>(before.keySet());
    names.addAll(after.keySet());
    return names.stream()
        .filter(name -> !Objects.equals(before.get(name), after.get(name)))
        .map(name ->
            "%s: %s → %s"
                .formatted(
                    name,
                    shown(before.get(name), secret.test(name)),
                    shown(after.get(name), secret.test(name))))
        .toList();
  }

  private static String shown(@Nullable String value, boolean secret) {
    if (value == null) {
      return "default";
    }
    return secret ? "hidden" : value;
  }

  private void access(String what, Object before, Object after) {
    if (before != after && !before.equals(after)) {
      List<String> owners =
          events.stream().flatMap(ImageChanges::owner).distinct().sorted().toList();
      add(
          "access",
          what,
          owners.isEmpty() ? "changed" : "changed for " + String.join(", ", owners));
    }
  }

  /** Whom a change of permissions, passwords or quotas is about. */
  private static Stream<String> owner(MetadataEvent event) {
    return switch (event) {
      case AclEvent change -> Stream.of(change.acl().principal());
      case ScramEvent.ScramCredentialSet change ->
          Stream.of(
              "%s (%s)".formatted(change.credential().user(), change.credential().mechanism()));
      case ScramEvent.ScramCredentialRemoved change ->
          Stream.of("%s (%s)".formatted(change.user(), change.mechanism()));
      case ClientQuotasChanged change -> {
        QuotaEntity entity = change.entity();
        yield Stream.of(entity.user(), entity.clientId(), entity.ip())
            .filter(Objects::nonNull)
            .map(name -> name.equals(QuotaEntity.DEFAULT) ? "all others" : name);
      }
      default -> Stream.empty();
    };
  }
}
