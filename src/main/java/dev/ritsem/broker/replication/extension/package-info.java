/**
 * The seam at which optional behaviour, such as the key index, attaches to a replica. Start reading
 * at {@link dev.ritsem.broker.replication.extension.ReplicaExtension}.
 */
@NullMarked
package dev.ritsem.broker.replication.extension;

import org.jspecify.annotations.NullMarked;
