package dev.ritsem.wire.record;

/**
 * One record that a broker does not accept.
 *
 * @param batchIndex position of the record in its batch, from 0
 * @param message the reason, for the client's log; cut if it is long, because it may quote a schema
 */
public record RecordError(int batchIndex, String message) {
  private static final int MESSAGE_LENGTH_MAX = 400;

  public RecordError {
    if (message.length() > MESSAGE_LENGTH_MAX) {
      message = message.substring(0, MESSAGE_LENGTH_MAX) + "…";
    }
  }
}
