package dev.ritsem.broker.replication;

/** The role of a replica, as it is published. */
public enum Role {
  /** Not (yet, or no longer) able to serve: starting, stopped, deleted, or its disk failed. */
  OFFLINE,
  /** Takes appends and answers reads. */
  LEADER,
  /** Copies a leader on another broker. */
  FOLLOWER
}
