/**
 * Calls the REST API of Kafka Connect workers, for the commands, {@code apply} and the console.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.connect.ConnectRest}.
 */
@NullMarked
package dev.ritsem.client.internal.connect;

import org.jspecify.annotations.NullMarked;
