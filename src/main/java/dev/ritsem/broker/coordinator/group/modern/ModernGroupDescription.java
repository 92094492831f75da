package dev.ritsem.broker.coordinator.group.modern;

/**
 * The description of a group with epochs.
 *
 * @param state Kafka's name of the group's state
 * @param assignor the server-side assignor in use
 * @param group the logged state, with the members
 */
public record ModernGroupDescription<S>(String groupId, String state, String assignor, S group) {}
