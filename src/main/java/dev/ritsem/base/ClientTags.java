package dev.ritsem.base;

/**
 * The client tags of streams group members (KIP-1071) that Ritsem's coordinator interprets. Apache
 * Kafka ignores them.
 */
public final class ClientTags {
  /**
   * The member sends heartbeats at least this often, so the coordinator can remove it sooner after
   * its connection closes.
   */
  public static final String HEARTBEAT_INTERVAL_MS = "ritsem.heartbeat.interval.ms";

  private ClientTags() {}
}
