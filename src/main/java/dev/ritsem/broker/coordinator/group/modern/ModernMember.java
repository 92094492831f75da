package dev.ritsem.broker.coordinator.group.modern;

import dev.ritsem.broker.coordinator.group.record.MemberMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The logged state of a member in a group with epochs, like Kafka's ModernGroupMember. Immutable.
 */
public interface ModernMember {
  String id();

  /** Its main record. Null if only some of its records have been replayed. */
  @Nullable MemberMetadata metadata();

  /** Whether it has its main record. */
  default boolean isPresent() {
    return metadata() != null;
  }

  /** The id of a static member, which survives a restart; null for others. */
  default @Nullable String instanceId() {
    return null;
  }

  /** The group epoch that the member has reached. */
  int epoch();

  /** The one before, which is still valid until the member has used the newer one. */
  int previousEpoch();

  /** Whether it uses the classic protocol, as members of a consumer group may. */
  default boolean isClassic() {
    return false;
  }

  /** Whether it has reached the target assignment of that epoch. */
  default boolean isReconciledTo(int assignmentEpoch) {
    return epoch() == assignmentEpoch;
  }

  /** Whether it has to revoke partitions or tasks, and has not confirmed that. */
  default boolean isRevoking() {
    return false;
  }

  /** The time for a revocation. */
  default int rebalanceTimeoutMs() {
    return 0;
  }

  /**
   * The member's session timeout.
   *
   * @param ofGroup applies if the member has none of its own
   */
  default int sessionTimeoutMs(int ofGroup) {
    return ofGroup;
  }

  /** The longest time between the member's heartbeats. */
  default int heartbeatIntervalMs(int ofGroup) {
    return ofGroup;
  }
}
