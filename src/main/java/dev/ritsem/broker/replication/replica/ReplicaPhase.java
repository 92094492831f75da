package dev.ritsem.broker.replication.replica;

/** The phases of a replica's life. {@link ReplicaLifecycle} has the transitions between them. */
public enum ReplicaPhase {
  /** The replica has no actors and no open log. It answers from its {@link IdleState}. */
  IDLE,

  /** Its log is being opened, at the start or after a repair. */
  OPENING,

  /** Its log is open, but it has no role. */
  STANDBY,

  LEADING,
  FOLLOWING,

  /** Its log is being closed or deleted. */
  CLOSING,

  /** It serves nothing any more. A replica that is opened again gets a new handle. */
  OFFLINE
}
