/**
 * Where actors run: Akka dispatchers on the node's event loops, threads for blocking I/O, and the
 * rule that an error ends one actor and not the system.
 *
 * <p>Start reading at {@link dev.ritsem.broker.replication.dispatch.ActorDispatchers}.
 */
@NullMarked
package dev.ritsem.broker.replication.dispatch;

import org.jspecify.annotations.NullMarked;
