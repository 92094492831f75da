/**
 * The actor system of a node: its configuration, its scheduler and the parts that Akka takes only
 * when a system is made.
 *
 * <p>Start reading at {@link dev.ritsem.node.internal.akka.NodeActorSystem}.
 */
@NullMarked
package dev.ritsem.node.internal.akka;

import org.jspecify.annotations.NullMarked;
