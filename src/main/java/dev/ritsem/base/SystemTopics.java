package dev.ritsem.base;

import java.util.Set;

/** The topics that brokers create for their own use. */
public final class SystemTopics {
  public static final String CONSUMER_OFFSETS = "__consumer_offsets";
  public static final String TRANSACTION_STATE = "__transaction_state";
  public static final String SHARE_GROUP_STATE = "__share_group_state";

  /** Kafka's topic of remote segments, which is not internal (KIP-405). */
  public static final String REMOTE_LOG_METADATA = "__remote_log_metadata";

  /** The topic of the schema registry, with the name that Confluent uses. */
  public static final String SCHEMAS = "_schemas";

  private static final Set<String> INTERNAL =
      Set.of(CONSUMER_OFFSETS, TRANSACTION_STATE, SHARE_GROUP_STATE);

  private SystemTopics() {}

  /** Whether clients see a topic flagged as internal (KIP-4). */
  public static boolean isInternal(String name) {
    return INTERNAL.contains(name);
  }

  /** Whether brokers trust the records of a topic as their own state. */
  public static boolean hasStateOfBrokers(String name) {
    return isInternal(name) || name.equals(REMOTE_LOG_METADATA);
  }

  /**
   * Whether brokers create and replicate a topic. Unlike the others, the registry's can be
   * imported.
   */
  public static boolean isManagedByBrokers(String name) {
    return hasStateOfBrokers(name) || name.equals(SCHEMAS);
  }
}
