/**
 * The balancer: it gives new nodes their share, replaces lost replicas and evens out load. {@link
 * dev.ritsem.broker.metadata.balance.BalancePlanner} decides what moves, from values alone.
 *
 * <p>Start reading at {@link dev.ritsem.broker.metadata.balance.BalancePlanner}.
 */
@NullMarked
package dev.ritsem.broker.metadata.balance;

import org.jspecify.annotations.NullMarked;
