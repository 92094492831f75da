package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.broker.coordinator.ResponseCallback;
import dev.ritsem.broker.coordinator.group.type.GroupRequest;
import org.jspecify.annotations.Nullable;

/** A request that no membership knows. */
record FaultyRequest() implements GroupRequest {
  @Override
  public String groupId() {
    return GroupUnderTest.GROUP;
  }

  @Override
  public @Nullable ResponseCallback<?> reply() {
    return null;
  }
}
