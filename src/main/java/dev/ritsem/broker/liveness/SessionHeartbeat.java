package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import org.jspecify.annotations.Nullable;

/**
 * A broker's heartbeat, the same for each voter.
 *
 * @param memberUid identifies the incarnation of the broker's node in the Akka cluster
 * @param number ascends within a broker's process; the response contains it
 * @param imageVersion the version of the broker's metadata
 * @param ready whether its logs are open, so that it may lead
 * @param wantsShutdown whether it is in controlled shutdown
 * @param condition its progress, and whom it cannot reach
 * @param confirmed the token of the controller's newest response; null before the first
 */
public record SessionHeartbeat(
    BrokerId broker,
    long brokerEpoch,
    long memberUid,
    long number,
    long imageVersion,
    boolean ready,
    boolean wantsShutdown,
    BrokerCondition condition,
    @Nullable HeartbeatReplyToken confirmed) {}
