package dev.ritsem.broker.metadata.balance;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.balance.BalanceRequest.AdvanceBalance;
import dev.ritsem.broker.metadata.balance.BalanceRequest.ControlBalancer;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.NewReassignment;
import dev.ritsem.broker.metadata.topic.PartitionRef;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.PartitionResult;
import dev.ritsem.broker.metadata.topic.TopicControl;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicRequest.AlterReassignments;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.calls.BalancerCommand.Command;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The controller's decisions about balancing. Each one has the changed partitions and the
 * balancer's state, so a crash cannot separate them.
 */
public final class BalanceControl implements SubjectControl {
  private final TopicControl topics;

  public BalanceControl(TopicControl topics) {
    this.topics = topics;
  }

  @Override
  public void register(Decisions decisions) {
    decisions.on(ControlBalancer.class, this::control);
    decisions.on(AdvanceBalance.class, this::advance);
    decisions.on(AlterReassignments.class, this::reassign);
  }

  /** A partition that a client reassigns is no longer the balancer's, which would cancel it. */
  private ControllerResult<List<PartitionResult>> reassign(
      ClusterImage image, AlterReassignments request) {
    ControllerResult<List<PartitionResult>> result = topics.reassign(image, request);
    List<TopicPartition> taken =
        result.reply().stream()
            .filter(one -> one.error() == ErrorCode.NONE)
            .map(PartitionResult::partition)
            .toList();
    BalanceImage before = BalanceImage.of(image);
    List<PartitionRef> left =
        before.moving().stream()
            .filter(ref -> partitions(image, List.of(ref)).stream().noneMatch(taken::contains))
            .toList();
    if (left.size() == before.moving().size()) {
      return result;
    }
    List<MetadataEvent> events = new ArrayList<>(result.events());
    events.add(
        new BalanceChanged(
            new BalanceImage(
                before.paused(), before.requested(), before.settled(), before.leaving(), left)));
    return new ControllerResult<>(events, result.reply());
  }

  private ControllerResult<BalanceImage> control(ClusterImage image, ControlBalancer request) {
    for (BrokerId broker : request.brokers()) {
      if (BrokersImage.of(image).find(broker) == null) {
        throw new WireException(ErrorCode.BROKER_ID_NOT_REGISTERED, "There is no node " + broker);
      }
    }
    BalanceImage before = BalanceImage.of(image);
    List<MetadataEvent> events = new ArrayList<>();
    if (request.command() == Command.PAUSE) {
      events.addAll(cancel(image, partitions(image, before.moving())));
    }
    return decided(events, before, after(before, request));
  }

  static BalanceImage after(BalanceImage before, ControlBalancer request) {
    List<BrokerId> named = request.brokers();
    return switch (request.command()) {
      case PAUSE -> new BalanceImage(true, false, before.settled(), before.leaving(), List.of());
      case RESUME ->
          new BalanceImage(
              false, before.requested(), before.settled(), before.leaving(), before.moving());
      case START ->
          new BalanceImage(false, true, before.settled(), before.leaving(), before.moving());
      case FILL ->
          new BalanceImage(
              before.paused(),
              before.requested(),
              without(before.settled(), named),
              without(before.leaving(), named),
              before.moving());
      case EMPTY ->
          new BalanceImage(
              before.paused(),
              before.requested(),
              before.settled(),
              List.copyOf(union(before.leaving(), named)),
              before.moving());
    };
  }

  private static List<BrokerId> without(List<BrokerId> all, List<BrokerId> some) {
    return all.stream().filter(one -> !some.contains(one)).toList();
  }

  private static Collection<BrokerId> union(List<BrokerId> some, List<BrokerId> others) {
    TreeSet<BrokerId> all = new TreeSet<>(some);
    all.addAll(others);
    return all;
  }

  private ControllerResult<BalanceImage> advance(ClusterImage image, AdvanceBalance request) {
    BalanceImage before = BalanceImage.of(image);
    if (!before.equals(request.decidedOn())) {
      return ControllerResult.unchanged(before);
    }
    List<MetadataEvent> events = new ArrayList<>(cancel(image, request.cancelled()));
    List<NewReassignment> begun =
        before.paused()
            ? List.of()
            : request.begun().stream().filter(one -> isAtRest(image, one.partition())).toList();
    events.addAll(topics.reassign(image, begun));
    ClusterImage now = image.applyAll(events);
    List<PartitionRef> moving = new ArrayList<>();
    List<TopicPartition> ended = new ArrayList<>();
    before
        .moving()
        .forEach(ref -> {
          if (isReassigned(now, ref)) {
            moving.add(ref);
          } else {
            ended.addAll(partitions(now, List.of(ref)));
          }
        });
    for (NewReassignment one : begun) {
      TopicImage topic = Objects.requireNonNull(TopicsImage.of(now).find(one.partition().topic()));
      PartitionRef ref = new PartitionRef(topic.id(), one.partition().partition());
      if (isReassigned(now, ref)) {
        moving.add(ref);
      } else {
        ended.add(one.partition());
      }
    }
    events.addAll(topics.electPreferred(now, ended));
    return decided(
        events,
        before,
        new BalanceImage(
            before.paused(),
            before.requested() && !request.completed(),
            request.settled(),
            before.leaving().stream()
                .filter(one -> BrokersImage.of(image).find(one) != null)
                .toList(),
            moving));
  }

  private static ControllerResult<BalanceImage> decided(
      List<MetadataEvent> events, BalanceImage before, BalanceImage after) {
    if (!before.equals(after)) {
      events.add(new BalanceChanged(after));
    }
    return new ControllerResult<>(events, after);
  }

  private List<MetadataEvent> cancel(ClusterImage image, List<TopicPartition> partitions) {
    List<NewReassignment> wanted = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      TopicImage topic = TopicsImage.of(image).find(partition.topic());
      PartitionRegistration moving = TopicsImage.of(image).partition(partition);
      List<BrokerId> replicas =
          topic == null || moving == null
              ? null
              : MoveCancellation.replicas(moving, topics.racks(image, topic));
      wanted.add(
          new NewReassignment(
              partition,
              replicas == null ? null : replicas.stream().map(BrokerId::value).toList()));
    }
    return topics.reassign(image, wanted);
  }

  private static boolean isAtRest(ClusterImage image, TopicPartition partition) {
    PartitionRegistration known = TopicsImage.of(image).partition(partition);
    return known != null && !known.reassigning();
  }

  private static boolean isReassigned(ClusterImage image, PartitionRef ref) {
    PartitionRegistration known = find(image, ref);
    return known != null && known.reassigning();
  }

  static @Nullable PartitionRegistration find(ClusterImage image, PartitionRef ref) {
    TopicImage topic = TopicsImage.of(image).find(ref.topicId());
    return topic == null ? null : topic.partition(ref.partition());
  }

  /** The names of partitions; without those of deleted topics. */
  static List<TopicPartition> partitions(ClusterImage image, List<PartitionRef> refs) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (PartitionRef ref : refs) {
      TopicImage topic = TopicsImage.of(image).find(ref.topicId());
      if (topic != null) {
        partitions.add(new TopicPartition(topic.name(), ref.partition()));
      }
    }
    return partitions;
  }
}
