package dev.ritsem.broker.metadata.topic;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.Stored;

/**
 * A replica that is offline although its broker is active, because its log directory has failed or
 * its log is corrupt.
 *
 * @param brokerEpoch of the incarnation that reported it; after a restart the broker opens the log
 *     again
 */
public record OfflineReplica(@Stored("b") BrokerId broker, @Stored("e") long brokerEpoch) {}
