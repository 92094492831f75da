package dev.ritsem.node.internal.memory;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.SystemTopics;
import dev.ritsem.base.WireException;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.GrowthLimit;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.token.DelegationTokenRequest.CreateDelegationToken;
import dev.ritsem.broker.metadata.token.DelegationTokensImage;
import dev.ritsem.broker.metadata.topic.DeletedTopicEvent.TopicUndeleted;
import dev.ritsem.broker.metadata.topic.DeletedTopicsImage;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsCreated;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicConfigsChanged;
import dev.ritsem.broker.metadata.topic.TopicEvent.TopicCreated;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterTopicConfigs;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreatePartitions;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The controller's limit on what users add to the metadata: it must fit into a snapshot and, with
 * their replicas, into every node. Internal topics of an ordinary size, administration and changes
 * that add nothing always pass, except for what {@link ReassignmentRoom} refuses. Used by one
 * thread at a time.
 */
public final class MetadataRoom implements GrowthLimit {
  /** What users may fill of the quorum's 63 MB for a snapshot. Without one, its log only grows. */
  private static final long SNAPSHOT_BYTES_MAX = 48L << 20;

  /**
   * Short topic configs may add this part of the limit for a snapshot, and of {@link
   * NodeRoom#replicaBytes}, so that topics can still be managed when no more can be created.
   */
  private static final int SHORT_CONFIGS_PART = 6;

  /** The way out of a full node: short values of these need no room on the nodes. */
  private static final Set<String> RETENTIONS = Set.of("retention.ms", "retention.bytes");

  /**
   * A node without room for replicas still takes metadata, up to this part of {@link
   * NodeRoom#replicaBytes}. So it does not stop the creation of topics on the others.
   */
  private static final int SPARE_PART = 8;

  /** What a new controller admits in all before it has the reports, so that few requests fail. */
  private static final long UNREPORTED_BYTES_MAX = 2L << 20;

  /** Twice the default. Clients can create and extend internal topics too, on any node. */
  private static final int INTERNAL_PARTITIONS_MAX = 100;

  private final Function<BrokerId, Optional<NodeRoom>> reports;
  private final Settings settings;
  private final long snapshotBytesMax;

  /** Measuring takes long, so this is the last measurement plus the events since. */
  private ImageSize atMost = new ImageSize(0, 0);

  /** The controller epoch of the last measurement; other controllers may have added anything. */
  private int measuredEpoch = -1;

  private long unreportedBytes;

  /**
   * @param reports the newest {@link MetadataMemory#room} of a node
   */
  public MetadataRoom(Function<BrokerId, Optional<NodeRoom>> reports, Settings settings) {
    this(reports, settings, SNAPSHOT_BYTES_MAX);
  }

  public MetadataRoom(
      Function<BrokerId, Optional<NodeRoom>> reports, Settings settings, long snapshotBytesMax) {
    this.reports = reports;
    this.settings = settings;
    this.snapshotBytesMax = snapshotBytesMax;
  }

  @Override
  public void check(ClusterImage image, ControllerRequest<?> request, List<MetadataEvent> events) {
    if (events.isEmpty()) {
      return;
    }
    new ReassignmentRoom(reports).check(image, request, events);
    if (request instanceof CreateDelegationToken create) {
      new TokenRoom(smallestRoom(image), snapshotBytesMax)
          .check(
              DelegationTokensImage.of(image.applyAll(events)).all(), create.token().requester());
    }
    Map<BrokerId, Long> newReplicaBytes = replicaBytesOfUser(events, image);
    boolean needsMemory = !newReplicaBytes.isEmpty() || isOtherGrowthOfUser(request, image);
    long stored = events.stream().mapToLong(EventWrites::sizeOf).sum();
    boolean isLimited = needsMemory || request instanceof AlterTopicConfigs;
    ImageSize added = new ImageSize(stored + (isLimited ? HeapSize.of(events) : 0), stored);
    atMost = atMost.plus(added);
    if (!isLimited) {
      return;
    }
    boolean asksNodes = needsMemory || events.stream().anyMatch(one -> addsConfig(one, image));
    Function<ImageSize, Optional<String>> ofNodes =
        size ->
            asksNodes ? refusalOfNode(size, needsMemory, newReplicaBytes, image) : Optional.empty();
    if (measuredEpoch != image.controllerEpoch()
        || refusalOfSnapshot(atMost, needsMemory).isPresent()
        || ofNodes.apply(atMost).isPresent()) {
      ImageSize after = ImageSize.of(image.applyAll(events));
      refuseGrowth(refusalOfSnapshot(after, needsMemory), ImageSize::encoded, image, after);
      if (newReplicaBytes.isEmpty()) {
        refuseGrowth(ofNodes.apply(after), ImageSize::withCopies, image, after);
      } else {
        ofNodes.apply(after).ifPresent(MetadataRoom::refuse);
      }
      atMost = after;
      measuredEpoch = image.controllerEpoch();
    }
    if (asksNodes && lacksReport(image)) {
      long most = newReplicaBytes.values().stream().reduce(0L, Math::max);
      admitUnreported(added.withCopies() + most);
    }
  }

  private long smallestRoom(ClusterImage image) {
    return BrokersImage.of(image).byId().keySet().stream()
        .flatMap(node -> reports.apply(node).stream())
        .map(NodeRoom::replicaBytes)
        .reduce(NodeRoom.UNLIMITED.replicaBytes(), Math::min);
  }

  /** A change that adds nothing by the measure of a limit passes it. */
  private static void refuseGrowth(
      Optional<String> why, ToLongFunction<ImageSize> bytes, ClusterImage before, ImageSize after) {
    if (why.isPresent() && bytes.applyAsLong(after) > bytes.applyAsLong(ImageSize.of(before))) {
      refuse(why.get());
    }
  }

  private static void refuse(String why) {
    throw new WireException(ErrorCode.POLICY_VIOLATION, why);
  }

  /** Whether a user's topic gets a new or longer config, other than one of {@link #RETENTIONS}. */
  private static boolean addsConfig(MetadataEvent event, ClusterImage image) {
    if (!(event instanceof TopicConfigsChanged changed)) {
      return false;
    }
    TopicImage topic = TopicsImage.of(image).find(changed.topicId());
    return topic != null
        && !isInternal(topic)
        && changed.set().entrySet().stream()
            .filter(set -> !RETENTIONS.contains(set.getKey()))
            .anyMatch(set ->
                HeapSize.of(set.getValue()) > HeapSize.of(topic.configs().get(set.getKey())));
  }

  private Optional<String> refusalOfSnapshot(ImageSize size, boolean needsMemory) {
    long bytesMax = snapshotBytesMax + (needsMemory ? 0 : snapshotBytesMax / SHORT_CONFIGS_PART);
    return size.encoded() <= bytesMax
        ? Optional.empty()
        : Optional.of(
            "The cluster's metadata would exceed the limit of %s MB. Delete and purge topics, or delete configs first."
                .formatted(bytesMax >> 20));
  }

  private Optional<String> refusalOfNode(
      ImageSize size,
      boolean needsMemory,
      Map<BrokerId, Long> newReplicaBytes,
      ClusterImage image) {
    long ofAll = TopicsImage.of(image).partitionCount() * ReplicaSize.ACTIVE_BYTES_MAX;
    for (BrokerId node : BrokersImage.of(image).byId().keySet()) {
      NodeRoom reported = reports.apply(node).orElse(NodeRoom.UNLIMITED);
      NodeRoom room = needsMemory ? reported : forShortConfigs(reported);
      long more = newReplicaBytes.getOrDefault(node, 0L);
      // Counting replicas takes longer, and a node has at most one of each partition.
      if (!fits(room, size, ofAll, more) && !fits(room, size, replicaBytesOn(node, image), more)) {
        return Optional.of(
            "Node %s has no memory for more %s: delete unused ones, or increase its heap"
                .formatted(node.value(), more > 0 ? "partitions" : "topics and configs"));
      }
    }
    return Optional.empty();
  }

  private static NodeRoom forShortConfigs(NodeRoom room) {
    return new NodeRoom(
        room.bytes() + room.replicaBytes() / SHORT_CONFIGS_PART, room.replicaBytes());
  }

  private static boolean fits(
      NodeRoom room, ImageSize size, long replicaBytes, long newReplicaBytes) {
    long ofReplicas = replicaBytes + newReplicaBytes;
    long rest = room.bytes() - size.withCopies();
    return newReplicaBytes > 0
        ? ofReplicas <= Math.min(rest, room.replicaBytes())
        : Math.min(ofReplicas, room.replicaBytes()) <= rest + room.replicaBytes() / SPARE_PART;
  }

  private boolean lacksReport(ClusterImage image) {
    return BrokersImage.of(image).byId().values().stream()
        .anyMatch(node -> !node.fenced() && reports.apply(node.id()).isEmpty());
  }

  private void admitUnreported(long bytes) {
    if (unreportedBytes + bytes > UNREPORTED_BYTES_MAX) {
      throw new WireException(
          ErrorCode.THROTTLING_QUOTA_EXCEEDED,
          "The new controller does not know the memory of all nodes yet; try again later.");
    }
    unreportedBytes += bytes;
  }

  /** Other than by partitions, for which the events tell whether they are internal. */
  private boolean isOtherGrowthOfUser(ControllerRequest<?> request, ClusterImage image) {
    if (request instanceof CreateTopics || request instanceof CreatePartitions) {
      return false;
    }
    MetadataGrowth growth = MetadataGrowth.of(request, image, settings);
    return !growth.equals(MetadataGrowth.NONE) && !growth.isAdministration();
  }

  private static Map<BrokerId, Long> replicaBytesOfUser(
      List<MetadataEvent> events, ClusterImage image) {
    Map<BrokerId, Long> added = new TreeMap<>();
    for (MetadataEvent event : events) {
      if (event instanceof TopicCreated created
          && !hasReserve(created.topic().name(), created.topic().partitions().size())) {
        add(created.topic().name(), created.topic().partitions(), added);
      } else if (event instanceof TopicUndeleted undeleted) {
        TopicImage topic =
            Objects.requireNonNull(DeletedTopicsImage.findUnpurged(image, undeleted.topicId()));
        add(topic.name(), topic.partitions(), added);
      } else if (event instanceof PartitionsCreated created) {
        TopicImage topic = TopicsImage.of(image).find(created.topicId());
        if (topic == null
            || !hasReserve(topic.name(), topic.partitions().size() + created.partitions().size())) {
          add(topic == null ? "" : topic.name(), created.partitions(), added);
        }
      }
    }
    return added;
  }

  private static void add(
      String topic, List<PartitionRegistration> partitions, Map<BrokerId, Long> replicaBytes) {
    long each = ReplicaSize.active(topic);
    for (PartitionRegistration partition : partitions) {
      partition.replicas().forEach(broker -> replicaBytes.merge(broker, each, Long::sum));
    }
  }

  private static boolean isInternal(TopicImage topic) {
    return SystemTopics.isManagedByBrokers(topic.name());
  }

  /** Whether the replicas of a topic with so many partitions need no room. */
  static boolean hasReserve(String topic, int partitions) {
    return SystemTopics.isManagedByBrokers(topic) && partitions <= INTERNAL_PARTITIONS_MAX;
  }

  /** What the replicas of a broker take when all are active. */
  static long replicaBytesOn(BrokerId broker, ClusterImage image) {
    long bytes = 0;
    for (TopicImage topic : TopicsImage.of(image).all()) {
      long replicas =
          topic.partitions().stream().filter(one -> one.replicas().contains(broker)).count();
      bytes += replicas * ReplicaSize.active(topic.name());
    }
    return bytes;
  }
}
