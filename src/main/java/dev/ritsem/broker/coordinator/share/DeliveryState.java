package dev.ritsem.broker.coordinator.share;

/** The delivery state of a record in a share group, with Kafka's numbers. */
public enum DeliveryState {
  /** May be acquired, for the first time or again. */
  AVAILABLE(0),
  /** Delivered to a member and not acknowledged yet. Never stored. */
  ACQUIRED(1),
  /** Processed; final. */
  ACKNOWLEDGED(2),
  /** Given up, and about to be written to the dead-letter queue (KIP-1191). */
  ARCHIVING(3),
  /** Given up, or not a record of interest; final. */
  ARCHIVED(4);

  private final byte number;

  DeliveryState(int number) {
    this.number = (byte) number;
  }

  public byte number() {
    return number;
  }

  /** Whether the record needs no further delivery. */
  public boolean isFinal() {
    return this == ACKNOWLEDGED || this == ARCHIVED;
  }

  /** Whether a member or the dead-letter queue has the record. */
  public boolean isUnsettled() {
    return this == ACQUIRED || this == ARCHIVING;
  }

  /**
   * The state with this number.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static DeliveryState of(byte number) {
    if (number < 0 || number >= values().length) {
      throw new IllegalArgumentException("unknown delivery state " + number);
    }
    return values()[number];
  }
}
