/**
 * Limits on the memory, processor time and connections that clients can make a node use. Start
 * reading at {@link dev.ritsem.base.limit.SharedBudget}.
 */
@NullMarked
package dev.ritsem.base.limit;

import org.jspecify.annotations.NullMarked;
