package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.base.limit.Shrinking;
import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import dev.ritsem.broker.coordinator.group.record.ClassicGroupEvent.ClassicGroupMetadata;
import dev.ritsem.broker.coordinator.group.record.ConsumerGroupEvent.ClassicProtocol;
import dev.ritsem.wire.record.FieldWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of a classic group with their leader, clients that have to join again with a new id,
 * and the number of members per protocol. These numbers are updated with each change, so that a
 * rebalance costs linear time.
 */
final class GroupMembers {
  /**
   * Maximum number of new clients that have an id and have not joined with it yet. Beyond it the
   * oldest is removed; it receives UNKNOWN_MEMBER_ID and requests a new id.
   */
  static final int PENDING_MAX = 10_000;

  /**
   * Maximum total metadata and ids of the members. The leader receives it in one response. A group
   * with more could not be stored either: it is one record, by default of at most 1 MB.
   */
  static final int METADATA_BYTES_MAX = 16 << 20;

  /**
   * A member with its timers and the callback of a request that has ended with its connection,
   * without its texts and metadata.
   */
  private static final int MEMBER_BYTES = 600;

  /** A client that has yet to join with its id, which has up to 300 characters. */
  private static final int PENDING_BYTES = 800;

  /** A place in the hash tables, which never shrink. */
  private static final int SLOT_BYTES = 20;

  /** A protocol of a member, without its name and metadata. */
  private static final int PROTOCOL_BYTES = 100;

  private final Map<String, ClassicMember> members = new LinkedHashMap<>();
  private final Map<String, String> memberIdsByInstance = Shrinking.map();
  private final Set<String> pending = new LinkedHashSet<>();

  /** Number of members that support each protocol; without zeros. */
  private final Map<String, Integer> supportedProtocols = Shrinking.map();

  /** Total metadata of the members for all their protocols, with their ids and hosts. */
  private long metadataBytes;

  /** About what the members take in the heap. */
  private long memberBytes;

  private long generationBytes;
  private long sessionBytes;

  /** The most members that it has had, with pending ones. */
  private int peak;

  /** Number of members with a pending JoinGroup. */
  private int awaitingJoin;

  /** Null without members. */
  private @Nullable String leader;

  /** Null if the members have changed since it was made. */
  private @Nullable LeaderList leaderList;

  private record LeaderList(@Nullable String protocolName, List<JoinGroupResult.Member> members) {}

  /** All members, for the leader. Its responses share the list, however often it asks. */
  List<JoinGroupResult.Member> listed(@Nullable String protocolName) {
    if (leaderList == null || !Objects.equals(leaderList.protocolName(), protocolName)) {
      List<JoinGroupResult.Member> all = new ArrayList<>(members.size());
      for (ClassicMember one : members.values()) {
        all.add(
            new JoinGroupResult.Member(
                one.memberId(), one.instanceId(), one.metadata(protocolName)));
      }
      leaderList = new LeaderList(protocolName, List.copyOf(all));
    }
    return leaderList.members();
  }

  Collection<ClassicMember> members() {
    return Collections.unmodifiableCollection(members.values());
  }

  int size() {
    return members.size();
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  @Nullable ClassicMember find(String memberId) {
    return members.get(memberId);
  }

  boolean contains(String memberId) {
    return members.containsKey(memberId);
  }

  /** The static member with this instance id (KIP-345). */
  @Nullable ClassicMember findStatic(@Nullable String instanceId) {
    String memberId = instanceId == null ? null : memberIdsByInstance.get(instanceId);
    return memberId == null ? null : members.get(memberId);
  }

  @Nullable String leader() {
    return leader;
  }

  boolean isLeader(String memberId) {
    return memberId.equals(leader);
  }

  int awaitingJoin() {
    return awaitingJoin;
  }

  /** Whether all members and all clients with a new id have joined. */
  boolean allJoined() {
    return awaitingJoin == members.size() && pending.isEmpty();
  }

  boolean isPending(String memberId) {
    return pending.contains(memberId);
  }

  boolean hasPending() {
    return !pending.isEmpty();
  }

  /**
   * Expects a client to join with this id.
   *
   * @return an id to remove instead, if there are too many
   */
  @Nullable String expect(String memberId) {
    pending.add(memberId);
    notePeak();
    if (pending.size() <= PENDING_MAX) {
      return null;
    }
    String oldest = pending.iterator().next();
    pending.remove(oldest);
    return oldest;
  }

  /** Stops expecting a client with this id. */
  boolean forgetPending(String memberId) {
    return pending.remove(memberId);
  }

  /** Adds a member; the first one becomes the leader. */
  void add(ClassicMember member) {
    if (members.putIfAbsent(member.memberId(), member) != null) {
      throw new IllegalStateException("duplicate member " + member.memberId());
    }
    if (member.instanceId() != null
        && memberIdsByInstance.putIfAbsent(member.instanceId(), member.memberId()) != null) {
      throw new IllegalStateException("duplicate member for instance " + member.instanceId());
    }
    pending.remove(member.memberId());
    notePeak();
    count(member, 1);
    if (member.isAwaitingJoin()) {
      awaitingJoin++;
    }
    if (leader == null) {
      leader = member.memberId();
    }
  }

  /**
   * Removes a member without pending requests. If it was the leader, another member becomes the
   * leader.
   */
  void remove(ClassicMember member) {
    if (member.hasPendingRequest()) {
      throw new IllegalStateException(member + " has a pending request");
    }
    members.remove(member.memberId());
    count(member, -1);
    if (member.instanceId() != null) {
      memberIdsByInstance.remove(member.instanceId(), member.memberId());
    }
    if (isLeader(member.memberId())) {
      leader = members.isEmpty() ? null : members.keySet().iterator().next();
    }
  }

  /** Replaces a static member that rejoined with a new id. */
  void replace(ClassicMember old, ClassicMember renamed) {
    boolean led = isLeader(old.memberId());
    remove(old);
    add(renamed);
    if (led) {
      leader = renamed.memberId();
    }
  }

  /** Removes all members. None may have a pending request. */
  void clear() {
    members.clear();
    leaderList = null;
    memberIdsByInstance.clear();
    pending.clear();
    supportedProtocols.clear();
    metadataBytes = 0;
    memberBytes = 0;
    generationBytes = 0;
    sessionBytes = 0;
    awaitingJoin = 0;
    leader = null;
  }

  void lead(String memberId) {
    leader = memberId;
  }

  /**
   * If the leader has not joined, makes a member that has joined the leader.
   *
   * @return whether the leader has joined now
   */
  boolean electJoinedLeader() {
    ClassicMember current = leader == null ? null : members.get(leader);
    if (current == null || awaitingJoin == 0) {
      return false;
    }
    if (!current.isAwaitingJoin()) {
      for (ClassicMember member : members.values()) {
        if (member.isAwaitingJoin()) {
          leader = member.memberId();
          break;
        }
      }
    }
    return true;
  }

  /** Updates the protocols and timeouts of a member. */
  void update(
      ClassicMember member, List<ClassicProtocol> protocols, int rebalanceMs, int sessionMs) {
    count(member, -1);
    member.update(protocols, rebalanceMs, sessionMs);
    count(member, 1);
  }

  /**
   * Sets the member's pending JoinGroup.
   *
   * @return the callback of an earlier request that is still pending
   */
  @Nullable ResponseCallback<JoinGroupResult> awaitJoin(
      ClassicMember member, ResponseCallback<JoinGroupResult> reply) {
    ResponseCallback<JoinGroupResult> earlier = takeJoin(member);
    member.awaitJoin(reply);
    awaitingJoin++;
    return earlier;
  }

  /** Removes and returns the member's pending JoinGroup callback, if any. */
  @Nullable ResponseCallback<JoinGroupResult> takeJoin(ClassicMember member) {
    ResponseCallback<JoinGroupResult> reply = member.takeJoin();
    if (reply != null) {
      awaitingJoin--;
    }
    return reply;
  }

  /** The largest rebalance timeout of the members. */
  int rebalanceTimeoutMs() {
    int longest = 0;
    for (ClassicMember member : members.values()) {
      longest = Math.max(longest, member.rebalanceTimeoutMs());
    }
    return longest;
  }

  /**
   * Whether the metadata of a joining client is within the limit.
   *
   * @param present the member that joins again, or null
   */
  boolean hasRoomFor(JoinGroup request, @Nullable ClassicMember present) {
    long replaced = present == null ? 0 : bytes(present.protocols());
    long growth =
        textGrowth(request, present, FieldWriter::sizeOf) + bytes(request.protocols()) - replaced;
    return growth <= 0 || metadataBytes + growth <= METADATA_BYTES_MAX;
  }

  boolean isWithinLimit() {
    return metadataBytes <= METADATA_BYTES_MAX;
  }

  private static long bytes(List<ClassicProtocol> protocols) {
    return protocols.stream()
        .mapToLong(protocol -> (long) protocol.name().length() + protocol.metadata().length())
        .sum();
  }

  /** Whether all members support one of these protocols. */
  boolean allKnowOneOf(List<ClassicProtocol> protocols) {
    return protocols.stream().anyMatch(protocol -> isKnownToAll(protocol.name()));
  }

  /** Whether there are members and a protocol that all of them support. */
  boolean sharesProtocol() {
    return !members.isEmpty() && supportedProtocols.containsValue(members.size());
  }

  /**
   * Votes for a protocol among those that all members support: each member votes for the first in
   * its list. With equal votes the one wins that the earliest member prefers.
   */
  String electProtocol() {
    Map<String, Integer> votes = new LinkedHashMap<>();
    for (ClassicMember member : members.values()) {
      votes.merge(preferred(member), 1, Integer::sum);
    }
    String elected = null;
    int most = 0;
    for (Map.Entry<String, Integer> candidate : votes.entrySet()) {
      if (candidate.getValue() > most) {
        elected = candidate.getKey();
        most = candidate.getValue();
      }
    }
    if (elected == null) {
      throw new IllegalStateException("no members to vote for a protocol");
    }
    return elected;
  }

  private String preferred(ClassicMember member) {
    for (ClassicProtocol protocol : member.protocols()) {
      if (isKnownToAll(protocol.name())) {
        return protocol.name();
      }
    }
    throw new IllegalStateException(member + " supports no protocol that all members support");
  }

  private boolean isKnownToAll(String protocol) {
    return supportedProtocols.getOrDefault(protocol, 0) == members.size();
  }

  /** About what the members and the expected clients take in the heap. */
  long heapBytes() {
    return memberBytes + (long) pending.size() * PENDING_BYTES + (long) peak * SLOT_BYTES;
  }

  /** What the timers of the members' sessions are charged. */
  long sessionBytes() {
    return sessionBytes;
  }

  private static long sessionBytes(String memberId) {
    return StateMachineOutput.timerBytes(ClassicState.sessionTimer(memberId));
  }

  /** What the members of an event take once they are restored, with their topics and sessions. */
  static long restoredBytes(ClassicGroupMetadata metadata) {
    String name = metadata.protocol();
    List<ClassicProtocol> protocols =
        name == null ? List.of() : List.of(new ClassicProtocol(name, Bytes.EMPTY));
    // Measured once, because the event has a long name only once.
    long commonBytes =
        MEMBER_BYTES + SLOT_BYTES + heapBytes(protocols) + generationBytes(protocols);
    return metadata.members().stream()
        .mapToLong(member ->
            commonBytes
                + textBytes(ClassicMember.logged(member, null), HeapSize::of)
                + sessionBytes(member.memberId())
                + member.subscription().length()
                + ConsumerProtocol.topicBytes(member.subscription()))
        .sum();
  }

  private void notePeak() {
    peak = Math.max(peak, members.size() + pending.size());
  }

  /**
   * About how much a joining client adds to {@link #heapBytes} and {@link #generationBytes()}.
   *
   * @param present the member that joins again, or null
   */
  static long growthBy(JoinGroup request, @Nullable ClassicMember present) {
    List<ClassicProtocol> before = present == null ? List.of() : present.protocols();
    return (present == null ? MEMBER_BYTES : 0)
        + textGrowth(request, present, HeapSize::of)
        + heapBytes(request.protocols())
        - heapBytes(before)
        // The group keeps the earlier name and topics until the next generation.
        + Math.max(0, generationBytes(request.protocols()) - generationBytes(before));
  }

  /** What a joining client adds to the texts of the members, except for its short member id. */
  private static long textGrowth(
      JoinGroup request, @Nullable ClassicMember present, ToLongFunction<String> size) {
    long client = size.applyAsLong(request.clientId()) + size.applyAsLong(request.clientHost());
    if (present == null) {
      String instanceId = request.instanceId();
      return client + (instanceId == null ? 0 : size.applyAsLong(instanceId));
    }
    // Only a static member that starts again gets another client.
    return present.memberId().equals(request.memberId())
        ? 0
        : client - size.applyAsLong(present.clientId()) - size.applyAsLong(present.clientHost());
  }

  private static long textBytes(ClassicMember member, ToLongFunction<String> size) {
    return Stream.of(member.memberId(), member.instanceId(), member.clientId(), member.clientHost())
        .filter(Objects::nonNull)
        .mapToLong(size)
        .sum();
  }

  private static long heapBytes(List<ClassicProtocol> protocols) {
    // Each name counts twice: supportedProtocols may keep the copy of a member that has left.
    return protocols.stream()
        .mapToLong(one -> PROTOCOL_BYTES + 2 * HeapSize.of(one.name()) + one.metadata().length())
        .sum();
  }

  /** The most that the protocol name and the topics of the next generation take in the heap. */
  long generationBytes() {
    return generationBytes;
  }

  private static long generationBytes(List<ClassicProtocol> protocols) {
    return protocols.stream()
        .mapToLong(one -> HeapSize.of(one.name()) + ConsumerProtocol.topicBytes(one.metadata()))
        .max()
        .orElse(0);
  }

  private void count(ClassicMember member, int change) {
    leaderList = null;
    List<ClassicProtocol> protocols = member.protocols();
    memberBytes += change * (MEMBER_BYTES + textBytes(member, HeapSize::of) + heapBytes(protocols));
    generationBytes += change * generationBytes(protocols);
    sessionBytes += change * sessionBytes(member.memberId());
    metadataBytes += change * (textBytes(member, FieldWriter::sizeOf) + bytes(protocols));
    protocols.stream()
        .map(ClassicProtocol::name)
        .distinct()
        .forEach(name ->
            supportedProtocols.merge(
                name, change, (before, by) -> before + by == 0 ? null : before + by));
  }

  /**
   * Checks the identity of a member.
   *
   * @return NONE, UNKNOWN_MEMBER_ID, or FENCED_INSTANCE_ID if the instance id belongs to another
   *     member now
   */
  ErrorCode check(String memberId, @Nullable String instanceId) {
    if (instanceId != null) {
      String current = memberIdsByInstance.get(instanceId);
      if (current == null) {
        return ErrorCode.UNKNOWN_MEMBER_ID;
      }
      if (!current.equals(memberId)) {
        return ErrorCode.FENCED_INSTANCE_ID;
      }
    }
    return members.containsKey(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  }
}
