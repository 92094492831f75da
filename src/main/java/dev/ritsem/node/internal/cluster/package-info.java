/**
 * The cluster membership of a node: settings, the configuration of Akka Cluster, and cluster
 * formation.
 *
 * <p>Start reading at {@link dev.ritsem.node.internal.cluster.NodeControl}; {@link
 * dev.ritsem.node.internal.cluster.ClusterFormation} forms the cluster with the decisions of {@link
 * dev.ritsem.node.internal.cluster.FormationCore}.
 */
@NullMarked
package dev.ritsem.node.internal.cluster;

import org.jspecify.annotations.NullMarked;
