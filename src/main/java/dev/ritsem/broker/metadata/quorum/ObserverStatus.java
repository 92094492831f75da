package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;

/**
 * How far a broker follows the metadata.
 *
 * @param behind the number of events that it lacked at its last heartbeat
 * @param lastHeartbeatMs in milliseconds since the epoch
 * @param lastCaughtUpMs when it last had all events, in milliseconds since the epoch; -1 for never
 */
public record ObserverStatus(BrokerId id, long behind, long lastHeartbeatMs, long lastCaughtUpMs) {}
