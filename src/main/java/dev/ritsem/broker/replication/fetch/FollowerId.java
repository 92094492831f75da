package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.BrokerId;

/**
 * A follower: the broker id and broker epoch that it sent in the handshake.
 *
 * @param brokerEpoch assigned by the controller at registration; distinguishes restarts of a broker
 *     (KIP-903)
 */
public record FollowerId(BrokerId id, long brokerEpoch) {}
