/**
 * The settings of a node for tiered storage.
 *
 * <p>Start reading at {@link dev.ritsem.broker.tier.config.TierSettings}.
 */
@NullMarked
package dev.ritsem.broker.tier.config;

import org.jspecify.annotations.NullMarked;
