package dev.ritsem.service.rest.produce;

import dev.ritsem.base.ErrorCode;

/**
 * What became of a record.
 *
 * @param offset -1 if it is not stored
 * @param error NONE if it is stored; after a retriable one it may be stored all the same
 * @param message for the user; empty if it is stored
 */
public record WrittenRecord(int partition, long offset, ErrorCode error, String message) {
  public boolean isStored() {
    return error == ErrorCode.NONE;
  }
}
