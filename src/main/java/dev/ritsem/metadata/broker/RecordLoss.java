package dev.ritsem.metadata.broker;

/** The records that a broker may have lost since its last registration. */
public enum RecordLoss {
  /** It stopped in order, and its logs are as it left them. */
  NONE,

  /**
   * It did not stop in order, so records that were not flushed may be gone; or a log is damaged.
   */
  SOME,

  /** All its log directories have other ids than before. */
  ALL
}
