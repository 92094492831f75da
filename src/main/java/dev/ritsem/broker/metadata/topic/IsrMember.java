package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;

/**
 * A member of an ISR, as known to the leader (KIP-903).
 *
 * @param brokerEpoch of the incarnation that is in sync; a later one may have lost records
 */
public record IsrMember(BrokerId id, long brokerEpoch) {}
