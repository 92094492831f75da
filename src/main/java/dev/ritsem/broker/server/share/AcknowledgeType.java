package dev.ritsem.broker.server.share;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;

/** A member's acknowledgement of a delivered record, with Kafka's numbers. */
public enum AcknowledgeType {
  /** There is no record at this offset. */
  GAP,
  /** The record was processed. */
  ACCEPT,
  /** The record is to be delivered again. */
  RELEASE,
  /** The record cannot be processed. */
  REJECT,
  /** The member needs more time (KIP-1222). */
  RENEW;

  /**
   * The type with this number.
   *
   * @throws WireException INVALID_REQUEST
   */
  public static AcknowledgeType of(byte number) {
    return switch (number) {
      case 0 -> GAP;
      case 1 -> ACCEPT;
      case 2 -> RELEASE;
      case 3 -> REJECT;
      case 4 -> RENEW;
      default ->
          throw new WireException(
              ErrorCode.INVALID_REQUEST, "Unknown acknowledgement type %s.".formatted(number));
    };
  }
}
