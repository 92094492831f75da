/**
 * Calls the REST API of Kafka Connect workers, for the commands, {@code apply} and the console.
 *
 * <p>May use: {@code config} and {@code insight}. Start reading at {@link
 * dev.ritsem.connectclient.ConnectRest}.
 */
@NullMarked
package dev.ritsem.connectclient;

import org.jspecify.annotations.NullMarked;
