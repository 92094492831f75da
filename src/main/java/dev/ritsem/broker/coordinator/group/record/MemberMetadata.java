package dev.ritsem.broker.coordinator.group.record;

import org.jspecify.annotations.Nullable;

/** The main record of a member in a group with epochs. Its client chooses most of the content. */
public interface MemberMetadata {
  String memberId();

  /** The id of a static member; null for others. */
  default @Nullable String instanceId() {
    return null;
  }
}
