package dev.ritsem.broker.coordinator.group;

import dev.ritsem.base.IdSource;
import dev.ritsem.broker.coordinator.StateMachineFactory;
import dev.ritsem.broker.coordinator.group.classic.ClassicGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroup;
import dev.ritsem.broker.coordinator.group.consumer.ConsumerGroupSettings;
import dev.ritsem.broker.coordinator.group.consumer.TopicMatcher;
import dev.ritsem.broker.coordinator.group.modern.MemberTimers;
import dev.ritsem.broker.coordinator.group.type.AdditionalProtocol;
import dev.ritsem.broker.coordinator.group.type.GroupContext;
import dev.ritsem.broker.coordinator.group.type.GroupType;
import dev.ritsem.broker.metadata.config.GroupConfigsImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Creates groups: their offsets and a protocol of each type. */
public final class GroupStateMachineFactory implements StateMachineFactory<GroupStateMachine> {
  private final GroupSettings settings;
  private final Supplier<ClusterImage> image;
  private final IdSource ids;
  private final GroupMeters meters;

  private final TopicMatcher matcher;

  /**
   * @param image the newest metadata image, with the configs of single groups
   * @param ids source of member ids
   * @param meters event rates of all groups
   * @param matcher of subscriptions by pattern
   */
  public GroupStateMachineFactory(
      GroupSettings settings,
      Supplier<ClusterImage> image,
      IdSource ids,
      GroupMeters meters,
      TopicMatcher matcher) {
    this.settings = settings;
    this.image = image;
    this.ids = ids;
    this.meters = meters;

    this.matcher = matcher;
  }

  @Override
  public GroupStateMachine create(String groupId) {
    GroupContext group =
        new GroupContext(
            groupId, settings.configs(), () -> GroupConfigsImage.of(image.get()).configs(groupId));
    ClassicGroup classic = new ClassicGroup(groupId, settings.classic(), ids);
    ConsumerGroup consumer =
        new ConsumerGroup(
            groupId,
            settings.consumer(),
            settings.classic(),
            MemberTimers.of(ConsumerGroup.TYPE, group),
            () -> group.number(ConsumerGroupSettings.ASSIGNMENT_INTERVAL),
            ids,
            classic,
            matcher);
    List<AdditionalProtocol> additional =
        GroupTypes.ALL.stream()
            .map(GroupType::protocol)
            .filter(Objects::nonNull)
            .map(protocol -> protocol.apply(group))
            .toList();
    return new GroupStateMachine(
        groupId, settings.offsets(), classic, consumer, additional, meters);
  }
}
