/**
 * Runs a Ritsem node inside your application.
 *
 * <p>{@link dev.ritsem.node.RitsemNode} starts a node with its own actor system. {@link
 * dev.ritsem.node.HostedNode} runs a standalone node in your application's actor system.
 */
@NullMarked
package dev.ritsem.node;

import org.jspecify.annotations.NullMarked;
