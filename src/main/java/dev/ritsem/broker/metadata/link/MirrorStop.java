package dev.ritsem.broker.metadata.link;

/**
 * Why a partition of a mirror cannot continue. It is final, because the evidence at the source
 * expires.
 *
 * @param endOffset of the mirror
 */
public record MirrorStop(int partition, Reason reason, long endOffset) {
  /** What has happened at the source. */
  public enum Reason {
    DIVERGED(
        "the source has lost or replaced records before offset %s, so this may be their last copy"),
    COMPACTED(
        "the mirror was behind at offset %s for longer than delete.retention.ms, and the source has compacted the records after it. It may have missed tombstones or transaction markers"),
    UNCONFIRMED(
        "the source has deleted its records up to offset %s, so it is not known whether it had those of this cluster"),
    OLD_FORMAT("the source has records in a message format before Kafka 0.11 at offset %s"),
    BAD_OFFSETS("the source's batches do not continue at offset %s");

    private final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  /** For operators. */
  public String describe() {
    return reason.text.formatted(endOffset);
  }
}
