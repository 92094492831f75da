package dev.ritsem.broker.coordinator.group.classic;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.group.record.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The response to SyncGroup.
 *
 * @param protocolType null with an error; sent from version 5 on
 * @param protocolName null with an error; sent from version 5 on
 * @param assignment from the leader; empty with an error
 */
public record SyncGroupResult(
    ErrorCode error,
    @Nullable String protocolType,
    @Nullable String protocolName,
    Bytes assignment) {
  /** A response with an error. */
  public static SyncGroupResult refusal(ErrorCode error) {
    return new SyncGroupResult(error, null, null, Bytes.EMPTY);
  }
}
