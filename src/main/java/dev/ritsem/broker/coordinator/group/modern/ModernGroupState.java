package dev.ritsem.broker.coordinator.group.modern;

import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The logged state of a group with epochs. Immutable; the result of its events in any order. */
public interface ModernGroupState<M extends ModernMember, S extends ModernGroupState<M, S>> {
  /** The state after another event. */
  S apply(GroupEvent event);

  /** The group epoch, which rises when members or their topics change. */
  int epoch();

  /** The group epoch of the target assignments; never above it. */
  int assignmentEpoch();

  /** All members, with the remaining records of removed ones. */
  Members<M> all();

  /** The large records that belong to no member; the same object while they do not change. */
  @Nullable Object common();

  /** Whether the group exists: it has or had members. */
  boolean isPresent();

  /** The number of members. */
  default int size() {
    return all().size();
  }

  /** The present members. */
  default List<M> members() {
    return all().present();
  }

  /** The member, if it is present. */
  default @Nullable M find(String memberId) {
    return all().find(memberId);
  }

  /** The static member with this instance id. */
  default @Nullable M findInstance(String instanceId) {
    return all().findInstance(instanceId);
  }
}
