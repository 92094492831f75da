/**
 * The leader epochs of a log, and the offset at which each begins (KIP-101). Start reading at
 * {@link dev.ritsem.broker.log.epoch.LeaderEpochs}.
 */
@NullMarked
package dev.ritsem.broker.log.epoch;

import org.jspecify.annotations.NullMarked;
