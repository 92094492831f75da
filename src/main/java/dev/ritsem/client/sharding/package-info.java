/**
 * Placement of Cluster Sharding entities with the consumers of their partitions. Requires the
 * optional dependency {@code akka-cluster-sharding-typed}.
 */
@NullMarked
package dev.ritsem.client.sharding;

import org.jspecify.annotations.NullMarked;
