/**
 * Runs a node inside a program.
 *
 * <p>{@link dev.ritsem.node.internal.RitsemNode} starts a node from {@link
 * dev.ritsem.node.internal.NodeSettings} and stops it; {@link dev.ritsem.node.HostedNode} does the
 * same in an actor system of the program.
 *
 * <p>The packages below are internal: {@code feature} has the parts of a node, {@code assembly}
 * starts and stops them, {@code akka} makes the actor system, {@code cluster} is how the node takes
 * part in a cluster, {@code takeover} gives it the disks of an Apache Kafka node.
 */
@NullMarked
package dev.ritsem.node;

import org.jspecify.annotations.NullMarked;
