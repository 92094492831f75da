package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.replication.role.VerificationGuard;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records that one call of a state machine appended. They are appended whole or not at all.
 *
 * @param account of the client that asked for it, or else of the entity's last client
 * @param number counts the writes of an entity, from 1
 * @param producerId of the records' transaction, or {@link CoordinatorStateMachine#NO_PRODUCER}
 * @param guard proves that the transaction was verified for this partition; null without one
 * @param refusal NONE, or why it fails when its turn comes; it has no entries then
 */
record PendingWrite(
    String entityId,
    String account,
    long number,
    long producerId,
    short producerEpoch,
    @Nullable VerificationGuard guard,
    List<Entry> entries,
    ErrorCode refusal) {
  /**
   * A record.
   *
   * @param value null for a tombstone
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Entry(byte[] key, byte @Nullable [] value) {
    int sizeInBytes() {
      return key.length + (value == null ? 0 : value.length);
    }
  }

  PendingWrite {
    entries = List.copyOf(entries);
    if (entries.isEmpty() == (refusal == ErrorCode.NONE)) {
      throw new IllegalArgumentException("a write must have either entries or a refusal");
    }
  }

  boolean isRefused() {
    return refusal != ErrorCode.NONE;
  }

  boolean isTransactional() {
    return producerId != CoordinatorStateMachine.NO_PRODUCER;
  }

  /** Size of keys and values. */
  int sizeInBytes() {
    int size = 0;
    for (Entry entry : entries) {
      size += entry.sizeInBytes();
    }
    return size;
  }
}
