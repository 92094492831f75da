package dev.ritsem.broker.coordinator.group.modern;

import dev.ritsem.base.limit.HeapSize;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group. Immutable; the result of their events in any order, because a compacted
 * log does not keep the order of keys.
 *
 * @param byId all members, including the remaining records of removed ones
 * @param size number of present members
 * @param heapBytes about what they need in the heap
 * @param instances member ids of static members, by instance id
 */
public record Members<M extends ModernMember>(
    PersistentMap<String, M> byId,
    int size,
    long heapBytes,
    PersistentMap<String, String> instances) {
  /** The timers of a member, and its entries in the group's indexes. */
  private static final int MEMBER_BYTES = 600;

  public static <M extends ModernMember> Members<M> none() {
    return new Members<>(PersistentMap.empty(), 0, 0, PersistentMap.empty());
  }

  /** The present members. */
  public List<M> present() {
    return byId.values().stream().filter(ModernMember::isPresent).toList();
  }

  /** The member, if it is present. */
  public @Nullable M find(String memberId) {
    M member = byId.get(memberId);
    return member != null && member.isPresent() ? member : null;
  }

  /** The static member with this instance id. */
  public @Nullable M findInstance(String instanceId) {
    String memberId = instances.get(instanceId);
    return memberId == null ? null : find(memberId);
  }

  /**
   * The members after an event of one of them.
   *
   * @param unknown creates a member without records
   */
  public Members<M> with(String memberId, Function<String, M> unknown, Function<M, M> event) {
    M known = byId.get(memberId);
    M before = known == null ? unknown.apply(memberId) : known;
    M now = event.apply(before);
    PersistentMap<String, String> named = instances;
    String left = before.instanceId();
    if (left != null && memberId.equals(instances.get(left))) {
      named = named.remove(left);
    }
    String came = now.instanceId();
    if (came != null) {
      named = named.put(came, memberId);
    }
    boolean isGone = now.equals(unknown.apply(memberId));
    return new Members<>(
        isGone ? byId.remove(memberId) : byId.put(memberId, now),
        size + (now.isPresent() ? 1 : 0) - (before.isPresent() ? 1 : 0),
        heapBytes + bytesOf(isGone ? null : now) - bytesOf(known),
        named);
  }

  private static long bytesOf(@Nullable ModernMember member) {
    return member == null ? 0 : bytesBeside(member.id()) + HeapSize.ofCopy(member);
  }

  /** What a member takes beside its records. The names of its timers repeat its id. */
  static long bytesBeside(String memberId) {
    return MEMBER_BYTES + HeapSize.of(memberId);
  }
}
