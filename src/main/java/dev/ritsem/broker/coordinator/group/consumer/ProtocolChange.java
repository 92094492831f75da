package dev.ritsem.broker.coordinator.group.consumer;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicPartition;
import dev.ritsem.base.WireException;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.coordinator.CoordinatorEventFormat;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.classic.ClassicSide;
import dev.ritsem.broker.coordinator.group.classic.ConsumerProtocol;
import dev.ritsem.broker.coordinator.group.classic.EncodedPartitions;
import dev.ritsem.broker.coordinator.group.classic.GroupMigration;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMemberMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMember;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ConsumerGroupTargetAssignmentMetadata;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import dev.ritsem.broker.coordinator.group.record.GroupEvent.RecordRemoved;
import dev.ritsem.broker.coordinator.group.record.RecordType;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.wire.record.FieldWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The migration of a group with members between the protocols (KIP-848, {@code
 * group.consumer.migration.policy}). A classic group is upgraded when the first member joins with
 * the consumer protocol; its members continue to use the classic one. It is downgraded when the
 * last member of the consumer protocol leaves.
 *
 * <p>All records of a migration are in one batch, so that the group never exists in both protocols.
 */
final class ProtocolChange {
  /** A partition in a member's target and current assignment, with its owner. */
  private static final long PARTITION_BYTES = 250;

  /** Half of what a call can append; the rest is for the joining member and the new targets. */
  private static final long UPGRADE_BYTES_MAX = CoordinatorEventFormat.RECORD_BYTES_MAX / 2;

  /** Its metadata, its target and its current assignment. */
  private static final int RECORDS_PER_MEMBER = 3;

  /** The numbers and lengths in a key, or those of a member in a value. */
  private static final int FIELD_BYTES = 32;

  private final GroupCore core;
  private final ConsumerGroupSettings settings;
  private final int classicMaxSize;
  private final ClassicSide classic;

  ProtocolChange(
      GroupCore core, ConsumerGroupSettings settings, int classicMaxSize, ClassicSide classic) {
    this.core = core;
    this.settings = settings;
    this.classicMaxSize = classicMaxSize;
    this.classic = classic;
  }

  /** Whether the group uses the classic protocol at present. */
  boolean isClassic() {
    return classic.isPresent();
  }

  /**
   * Checks whether a member of the consumer protocol can join a group that does not use it yet.
   *
   * @throws WireException GROUP_ID_NOT_FOUND if its classic members cannot be migrated,
   *     GROUP_MAX_SIZE_REACHED, COORDINATOR_NOT_AVAILABLE without memory
   */
  void checkRoom(StateMachineOutput<GroupEvent> output) {
    if (!classic.isPresent() || !classic.hasMembers()) {
      return;
    }
    GroupMigration members = classic.migration();
    if (!settings.migrationPolicy().allowsUpgrade()) {
      throw cannotUpgrade("online upgrade is disabled");
    } else if (!members.protocolType().equals(ConsumerProtocol.TYPE)) {
      throw cannotUpgrade("the group does not use the consumer embedded protocol");
    } else if (members.members().size() > settings.maxSize()) {
      throw cannotUpgrade("the group size exceeds the consumer group maximum size");
    }
    output.requireMemory(upgradeBytes(members));
    read(members);
    if (members.members().size() >= settings.maxSize()) {
      throw new WireException(
          ErrorCode.GROUP_MAX_SIZE_REACHED,
          "The consumer group has reached its maximum capacity of %s members."
              .formatted(settings.maxSize()));
    }
  }

  /** About what an upgrade builds while the classic group still exists, without reading it. */
  private static long upgradeBytes(GroupMigration members) {
    long texts = 0;
    long partitions = 0;
    for (GroupMigration.Member member : members.members()) {
      texts +=
          member.protocols().stream()
              .mapToLong(protocol -> ConsumerProtocol.textBytes(protocol.metadata()))
              .max()
              .orElse(0);
      partitions += member.assignment().length() / Integer.BYTES;
    }
    return texts + PARTITION_BYTES * Math.min(partitions, ConsumerProtocol.PARTITIONS_MAX);
  }

  /** Upgrades the classic group, if there is one, or removes it if it has no members. */
  void makeRoom(long nowMs, StateMachineOutput<GroupEvent> output) {
    if (core.state().isPresent() || !classic.isPresent()) {
      return;
    }
    GroupMigration members = classic.migration();
    if (members.members().isEmpty()) {
      classic.remove(output);
      // epochs continue after the last generation, so that an old generation is never valid again
      if (members.generation() > 0) {
        output.append(new ConsumerGroupMetadata(core.groupId(), members.generation(), 0L));
      }
      return;
    }
    List<Arrival> arrivals = read(members);
    classic.migrateAway(output);
    upgrade(members.generation(), arrivals, nowMs, output);
  }

  /**
   * Removes members. If only classic members are left and the policy allows it, the group is
   * downgraded.
   */
  void removeMembers(List<Member> gone, long nowMs, StateMachineOutput<GroupEvent> output) {
    Set<String> ids = gone.stream().map(Member::id).collect(Collectors.toSet());
    List<Member> left =
        core.state().members().stream().filter(member -> !ids.contains(member.id())).toList();
    if (gone.isEmpty() || left.isEmpty() || !mayDowngrade(left, output)) {
      core.removeMembers(gone, nowMs, output);
    } else {
      downgrade(left, true, nowMs, output);
    }
  }

  /**
   * Whether the remaining members can form a classic group. That may read other subscriptions than
   * this group has, so it needs memory, and its record must fit into a batch. Otherwise they go on
   * as they are.
   */
  boolean mayDowngrade(List<Member> left, StateMachineOutput<GroupEvent> output) {
    if (!settings.migrationPolicy().allowsDowngrade()
        || left.size() > classicMaxSize
        || !left.stream().allMatch(Member::isClassic)) {
      return false;
    }
    GroupMigration unassigned = migration(left, member -> Bytes.EMPTY);
    return unassigned.fitsClassicGroup()
        && output.hasMemory(unassigned.classicHeapBytes())
        && fitsBatch(assigned(left), output);
  }

  /** Whether the classic group's record fits, with the tombstones of this group. */
  private boolean fitsBatch(GroupMigration migration, StateMachineOutput<GroupEvent> output) {
    // Two tombstones of the group itself, and the new record.
    int records = 3;
    long bytes = records * keyBytes("") + FIELD_BYTES + FieldWriter.sizeOf(migration.protocol());
    for (Member member : core.state().members()) {
      records += RECORDS_PER_MEMBER;
      bytes += RECORDS_PER_MEMBER * keyBytes(member.id());
    }
    for (var pattern : core.state().resolved()) {
      records++;
      bytes += keyBytes(pattern.regularExpression());
    }
    for (GroupMigration.Member member : migration.members()) {
      bytes += fieldBytes(member) + member.assignment().length();
      bytes +=
          member.protocols().stream()
              .filter(protocol -> protocol.name().equals(migration.protocol()))
              .mapToLong(protocol -> protocol.metadata().length())
              .sum();
    }
    return output.fitsBatch(records, bytes);
  }

  private long keyBytes(String name) {
    return (long) FIELD_BYTES + FieldWriter.sizeOf(core.groupId()) + FieldWriter.sizeOf(name);
  }

  /** What a member takes in a value, without its protocols and partitions. */
  private static long fieldBytes(GroupMigration.Member member) {
    return FIELD_BYTES
        + Stream.of(member.memberId(), member.instanceId(), member.clientId(), member.clientHost())
            .mapToLong(FieldWriter::sizeOf)
            .sum();
  }

  private GroupMigration assigned(List<Member> left) {
    return migration(left, member -> write(member.requireClassic(), member.target()));
  }

  private GroupMigration migration(List<Member> left, Function<Member, Bytes> assignments) {
    return new GroupMigration(
        core.state().epoch(),
        ConsumerProtocol.TYPE,
        protocol(left),
        left.stream().map(member -> departure(member, assignments.apply(member))).toList());
  }

  /**
   * Downgrades the group.
   *
   * @param left its members, all classic
   * @param rebalance whether a removed member's partitions have to be assigned again
   */
  void downgrade(
      List<Member> left, boolean rebalance, long nowMs, StateMachineOutput<GroupEvent> output) {
    GroupMigration migration = assigned(left);
    remove(output);
    classic.takeOver(migration, rebalance, nowMs, output);
  }

  /**
   * The client-side assignor that most classic members prefer among those that all of them support.
   */
  static String protocol(List<Member> members) {
    Map<String, Integer> support = new LinkedHashMap<>();
    for (Member member : members) {
      names(member).forEach(name -> support.merge(name, 1, Integer::sum));
    }
    support.values().removeIf(count -> count < members.size());
    if (support.isEmpty()) {
      throw new IllegalStateException("the members have no protocol in common");
    }
    Map<String, Integer> votes = new HashMap<>();
    for (Member member : members) {
      names(member).stream()
          .filter(support::containsKey)
          .findFirst()
          .ifPresent(name -> votes.merge(name, 1, Integer::sum));
    }
    return Collections.max(
        support.keySet(), Comparator.comparing(name -> votes.getOrDefault(name, 0)));
  }

  private static List<String> names(Member member) {
    ClassicMemberMetadata classic = member.classic();
    return classic == null
        ? List.of()
        : classic.supportedProtocols().stream().map(ClassicProtocol::name).distinct().toList();
  }

  /** Removes all records of the group. */
  void remove(StateMachineOutput<GroupEvent> output) {
    ConsumerGroupState state = core.state();
    String groupId = core.groupId();
    state.members().forEach(member -> core.remove(member, output));
    output.append(
        new RecordRemoved(groupId, RecordType.CONSUMER_GROUP_TARGET_ASSIGNMENT_METADATA, null));
    state.resolved().forEach(pattern -> core.removePattern(pattern.regularExpression(), output));
    output.append(new RecordRemoved(groupId, RecordType.CONSUMER_GROUP_METADATA, null));
  }

  /**
   * The assignments of the classic group become the targets and current assignments of its members.
   */
  private void upgrade(
      int generation, List<Arrival> arrivals, long nowMs, StateMachineOutput<GroupEvent> output) {
    String groupId = core.groupId();
    arrivals.forEach(arrival -> output.append(arrival.metadata));
    output.append(
        new ConsumerGroupMetadata(groupId, generation, core.subscriptions().topicsHash()));
    arrivals.forEach(arrival ->
        output.append(
            new ConsumerGroupTargetAssignmentMember(
                groupId, arrival.metadata.memberId(), arrival.assigned)));
    output.append(new ConsumerGroupTargetAssignmentMetadata(groupId, generation, nowMs));
    for (Arrival arrival : arrivals) {
      CurrentAssignment current =
          new CurrentAssignment(
              generation,
              generation,
              MemberState.STABLE,
              HeldPartitions.at(generation, arrival.assigned),
              HeldPartitions.NONE);
      output.append(current.toEvent(groupId, arrival.metadata.memberId()));
      core.timers().restartSession(core.require(arrival.metadata.memberId()), output);
    }
  }

  private List<Arrival> read(GroupMigration members) {
    List<Arrival> arrivals = new ArrayList<>();
    int partitions = 0;
    long bytes = 0;
    for (GroupMigration.Member member : members.members()) {
      EncodedPartitions assigned =
          ConsumerProtocol.assignment(member.assignment()).orElseThrow(this::malformed);
      partitions += assigned.count();
      if (partitions > ConsumerProtocol.PARTITIONS_MAX) {
        throw cannotUpgrade("its members have too many partitions");
      }
      Arrival arrival = arrival(member, members.protocol(), assigned);
      bytes += recordBytes(member, arrival);
      if (bytes > UPGRADE_BYTES_MAX) {
        throw cannotUpgrade("the metadata of its members is too large");
      }
      arrivals.add(arrival);
    }
    return arrivals;
  }

  /** About what an upgrade appends for a member. Its topics are written twice. */
  private long recordBytes(GroupMigration.Member member, Arrival arrival) {
    long bytes = RECORDS_PER_MEMBER * keyBytes(member.memberId()) + fieldBytes(member);
    bytes += FieldWriter.sizeOf(arrival.metadata.rackId());
    for (ClassicProtocol protocol : member.protocols()) {
      bytes += FIELD_BYTES + FieldWriter.sizeOf(protocol.name()) + protocol.metadata().length();
    }
    for (String topic : arrival.metadata.subscribedTopicNames()) {
      bytes += Short.BYTES + FieldWriter.sizeOf(topic);
    }
    for (Set<Integer> numbers : arrival.assigned.values()) {
      bytes += RECORDS_PER_MEMBER * (FIELD_BYTES + (long) Integer.BYTES * numbers.size());
    }
    return bytes;
  }

  private Arrival arrival(
      GroupMigration.Member member, @Nullable String protocol, EncodedPartitions assigned) {
    ConsumerProtocol.Subscription subscription =
        member.protocols().stream()
            .filter(supported -> protocol == null || supported.name().equals(protocol))
            .findFirst()
            .flatMap(supported -> ConsumerProtocol.subscription(supported.metadata()))
            .orElseThrow(this::malformed);
    if (ConsumerProtocol.hasUserData(member.assignment())) {
      throw cannotUpgrade(
          "an unsupported custom assignor is in use. Please refer to the documentation or "
              + "switch to a default assignor before re-attempting the upgrade");
    }
    return new Arrival(
        new ConsumerGroupMemberMetadata(
            core.groupId(),
            member.memberId(),
            member.instanceId(),
            subscription.rackId(),
            member.clientId(),
            member.clientHost(),
            subscription.topics().stream().sorted().toList(),
            "",
            member.rebalanceTimeoutMs(),
            null,
            new ClassicMemberMetadata(member.sessionTimeoutMs(), member.protocols())),
        byId(assigned));
  }

  private WireException malformed() {
    return cannotUpgrade("the embedded consumer protocol is malformed");
  }

  private static GroupMigration.Member departure(Member member, Bytes assignment) {
    ConsumerGroupMemberMetadata metadata = member.requireMetadata();
    ClassicMemberMetadata protocols = member.requireClassic();
    return new GroupMigration.Member(
        member.id(),
        metadata.instanceId(),
        metadata.clientId(),
        metadata.clientHost(),
        metadata.rebalanceTimeoutMs(),
        protocols.sessionTimeoutMs(),
        protocols.supportedProtocols(),
        assignment);
  }

  /** Writes an assignment for a classic member, in the version that it supports. */
  private Bytes write(ClassicMemberMetadata member, Map<TopicId, SortedSet<Integer>> partitions) {
    return write(versionOf(member), partitions, namesOf(partitions.keySet()));
  }

  private static Bytes write(
      int version, Map<TopicId, SortedSet<Integer>> partitions, Map<TopicId, String> names) {
    List<TopicPartition> named = new ArrayList<>();
    partitions.forEach((id, numbers) -> {
      String name = names.get(id);
      if (name != null) {
        numbers.forEach(number -> named.add(new TopicPartition(name, number)));
      }
    });
    return ConsumerProtocol.writeAssignment(version, named);
  }

  /** The assignment of a classic member, with the names that its topics have at this moment. */
  UnwrittenAssignment assignmentOf(Member member) {
    HeldPartitions assigned = member.current().assigned();
    return new UnwrittenAssignment(
        versionOf(member.requireClassic()), assigned, namesOf(assigned.topics()));
  }

  /** Can be written later, on any thread. It refers to no image, which may be old by then. */
  record UnwrittenAssignment(int version, HeldPartitions partitions, Map<TopicId, String> names) {
    Bytes write() {
      return ProtocolChange.write(version, partitions.toSets(), names);
    }

    long heapBytes() {
      return partitions.heapBytes() + HeapSize.of(names);
    }
  }

  /** Without deleted topics. */
  private Map<TopicId, String> namesOf(Set<TopicId> ids) {
    TopicsImage topics = TopicsImage.of(core.image());
    Map<TopicId, String> names = new HashMap<>();
    for (TopicId id : ids) {
      TopicImage topic = topics.find(id);
      if (topic != null) {
        names.put(id, topic.name());
      }
    }
    return names;
  }

  private static int versionOf(ClassicMemberMetadata member) {
    return ConsumerProtocol.subscription(member.supportedProtocols().get(0).metadata())
        .map(ConsumerProtocol.Subscription::version)
        .orElse(0);
  }

  /** Partitions by topic id, without deleted topics. */
  Map<TopicId, SortedSet<Integer>> byId(EncodedPartitions partitions) {
    Map<TopicId, SortedSet<Integer>> identified = new HashMap<>();
    for (EncodedPartitions.OfTopic named : partitions) {
      TopicImage topic = TopicsImage.of(core.image()).find(named.name());
      if (topic != null) {
        SortedSet<Integer> numbers = identified.computeIfAbsent(topic.id(), id -> new TreeSet<>());
        while (named.numbers().hasRemaining()) {
          numbers.add(named.numbers().get());
        }
      }
    }
    return identified;
  }

  private WireException cannotUpgrade(String reason) {
    return new WireException(
        ErrorCode.GROUP_ID_NOT_FOUND,
        "Cannot upgrade classic group %s to consumer group because %s."
            .formatted(core.groupId(), reason));
  }

  private record Arrival(
      ConsumerGroupMemberMetadata metadata, Map<TopicId, SortedSet<Integer>> assigned) {}

  void checkClassicJoin() {
    if (settings.migrationPolicy() == ConsumerGroupSettings.MigrationPolicy.DISABLED) {
      throw new WireException(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
          "Group %s uses the consumer protocol, and group.consumer.migration.policy is disabled."
              .formatted(core.groupId()));
    }
  }
}
