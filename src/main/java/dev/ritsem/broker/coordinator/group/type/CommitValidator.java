package dev.ritsem.broker.coordinator.group.type;

import dev.ritsem.broker.coordinator.StateMachineOutput;
import dev.ritsem.broker.coordinator.group.record.GroupEvent;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The checks of offset requests against a group's members: who may commit, fetch and delete, and
 * when offsets may expire. A failed check throws a {@link dev.ritsem.base.WireException} with
 * Kafka's error.
 */
public interface CommitValidator {
  /** The result of {@link #retainedFromMs} while the offset must not expire. */
  long NOT_YET = Long.MAX_VALUE;

  /**
   * Checks a commit. Appends nothing. A valid commit extends the member's session where the
   * protocol defines it.
   *
   * @return the check for each partition of the commit
   * @throws dev.ritsem.base.WireException UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID,
   *     ILLEGAL_GENERATION, STALE_MEMBER_EPOCH, REBALANCE_IN_PROGRESS, UNSUPPORTED_VERSION,
   *     GROUP_ID_NOT_FOUND
   */
  PartitionCommitValidator checkCommit(
      CommitterIdentity committer, long nowMs, StateMachineOutput<GroupEvent> output);

  /**
   * Checks a fetch of offsets (KIP-848).
   *
   * @param memberId null or empty if the request has none
   * @param memberEpoch negative if the request has none
   * @throws dev.ritsem.base.WireException UNKNOWN_MEMBER_ID, STALE_MEMBER_EPOCH
   */
  void checkFetch(@Nullable String memberId, int memberEpoch);

  /**
   * Checks a deletion of single offsets (OffsetDelete, KIP-496). The caller then checks each topic
   * with {@link #subscribedTopics}.
   *
   * @throws dev.ritsem.base.WireException GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP
   */
  void checkDeleteOffsets();

  /**
   * Checks a deletion of the group.
   *
   * @throws dev.ritsem.base.WireException GROUP_ID_NOT_FOUND, NON_EMPTY_GROUP
   */
  void checkDeleteGroup();

  /**
   * Tells whether a member subscribes to a topic; its offsets are kept then. Creating it may take
   * long, asking it does not.
   */
  default Predicate<String> subscribedTopics() {
    return topic -> false;
  }

  /**
   * The start of an offset's retention, in ms since the epoch (KIP-211): when the group became
   * empty, or when the offset was committed. {@link #NOT_YET} while it must not expire.
   *
   * @param commitTimestampMs when the offset was committed
   */
  default long retainedFromMs(long commitTimestampMs) {
    return commitTimestampMs;
  }
}
