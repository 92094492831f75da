package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.CoordinatorRequest;

/**
 * A request to one group. Each API has its own record beside the code that handles it: {@code
 * offset} for committed offsets, {@code classic} and {@code consumer} for membership. Its entity is
 * the group id.
 */
public interface GroupRequest extends CoordinatorRequest {
  String groupId();

  @Override
  default String entityId() {
    return groupId();
  }

  /** The error for this request if the group has a type that does not know it. */
  default WireException otherType() {
    return new WireException(ErrorCode.GROUP_ID_NOT_FOUND, "The group is of a different type.");
  }
}
