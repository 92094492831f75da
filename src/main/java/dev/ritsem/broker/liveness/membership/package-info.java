/**
 * Failure detection for Akka Cluster: when a member is unreachable, and which members are then
 * downed, and when. That decides where the controller runs ({@link
 * dev.ritsem.broker.liveness.membership.ControllerHost}) and which nodes restart, not which broker
 * leads.
 *
 * <p>{@link dev.ritsem.broker.liveness.membership.MemberDetector} and {@link
 * dev.ritsem.broker.liveness.membership.DowningByMajority} are created by Akka, by their names in
 * the configuration. The heartbeats between brokers and voters count for them ({@link
 * dev.ritsem.broker.liveness.membership.MemberDetectorUpdates}).
 *
 * <p>Start reading at {@link dev.ritsem.broker.liveness.membership.MembershipTickScheduler}.
 */
@NullMarked
package dev.ritsem.broker.liveness.membership;

import org.jspecify.annotations.NullMarked;
