package dev.ritsem.service.rest;

import dev.ritsem.model.ErrorCode;

/**
 * What became of a record.
 *
 * @param offset -1 if it is not stored
 * @param error NONE if it is stored; after a retriable one it may be stored all the same
 * @param message for the user; empty if it is stored
 */
record WrittenRecord(int partition, long offset, ErrorCode error, String message) {
  boolean isStored() {
    return error == ErrorCode.NONE;
  }
}
