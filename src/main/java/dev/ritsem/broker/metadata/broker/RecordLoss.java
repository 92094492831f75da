package dev.ritsem.broker.metadata.broker;

/** The records that a broker may have lost since its last registration. */
public enum RecordLoss {
  /** It stopped in order, and its logs are as it left them. */
  NONE,

  /**
   * It did not stop in order, so records that were not flushed may be gone; or a log is damaged.
   */
  SOME,

  /**
   * One of its log directories is gone, or may be: it is offline, or the broker was unregistered.
   */
  DIRECTORY,

  /** All its log directories have other ids than before, and no logs. */
  ALL
}
