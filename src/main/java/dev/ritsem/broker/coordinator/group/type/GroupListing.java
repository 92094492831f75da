package dev.ritsem.broker.coordinator.group.type;

/**
 * A group in the response to ListGroups.
 *
 * @param protocolType chosen by the members ("consumer", "connect"); empty if the group never had
 *     one
 * @param state as Kafka writes it: Empty, PreparingRebalance, CompletingRebalance, Stable, Dead;
 *     Assigning, Reconciling in the consumer protocol
 */
public record GroupListing(String groupId, String protocolType, String state, GroupType type) {
  /** The state of a group without members. */
  public static final String EMPTY_STATE = "Empty";

  /** The state of a group whose members have their assignments. */
  public static final String STABLE_STATE = "Stable";
}
