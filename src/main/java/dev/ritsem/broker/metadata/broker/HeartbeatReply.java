package dev.ritsem.broker.metadata.broker;

/**
 * The controller's response to a {@link BrokerHeartbeat}.
 *
 * @param fenced whether the broker is fenced
 * @param shouldShutDown whether a broker in controlled shutdown can stop, because no other broker
 *     can take over more partitions
 * @param imageVersion the committed version, including this response's changes
 */
public record HeartbeatReply(boolean fenced, boolean shouldShutDown, long imageVersion) {}
