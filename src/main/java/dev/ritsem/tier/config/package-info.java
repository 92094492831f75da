/**
 * The settings of a node for tiered storage.
 *
 * <p>May use: {@code config}. Start reading at {@link dev.ritsem.tier.config.TierSettings}.
 */
@NullMarked
package dev.ritsem.tier.config;

import org.jspecify.annotations.NullMarked;
