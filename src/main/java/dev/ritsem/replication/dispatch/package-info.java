/**
 * Where actors run: Akka dispatchers on the node's event loops, threads for blocking I/O, and the
 * rule that an error ends one actor and not the system.
 *
 * <p>May use: {@code model}, Akka. Start reading at {@link
 * dev.ritsem.replication.dispatch.ActorDispatchers}.
 */
@NullMarked
package dev.ritsem.replication.dispatch;

import org.jspecify.annotations.NullMarked;
