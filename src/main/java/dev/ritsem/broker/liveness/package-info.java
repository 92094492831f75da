/**
 * Detects failed brokers. Each broker sends heartbeats to the voters ({@link
 * dev.ritsem.broker.liveness.BrokerSession}). Their responses renew its lease ({@link
 * dev.ritsem.broker.liveness.LeaseCore}), without which it does not act as leader. The controller,
 * of which the cluster has one, fences a broker without heartbeats ({@link
 * dev.ritsem.broker.liveness.BrokerFailureDetectorCore}). The lease ends before that.
 *
 * <p>Classes named {@code …Core} make the decisions, without Akka and without a clock. Cluster
 * membership alone decides nothing final: each decision can be reversed, and epochs protect each
 * step.
 *
 * <p>Start reading at {@link dev.ritsem.broker.liveness.ClusterTimings}, then {@link
 * dev.ritsem.broker.liveness.BrokerFailureDetectorCore}.
 */
@NullMarked
package dev.ritsem.broker.liveness;

import org.jspecify.annotations.NullMarked;
