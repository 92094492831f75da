/**
 * Finds the intact and the damaged ranges of a segment, and sets records aside that may be the last
 * copy. Start reading at {@link dev.ritsem.broker.log.damage.DamageMap}.
 */
@NullMarked
package dev.ritsem.broker.log.damage;

import org.jspecify.annotations.NullMarked;
