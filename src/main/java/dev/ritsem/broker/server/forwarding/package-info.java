/**
 * Requests that a broker sends for one of its users, for example of the console. They travel in
 * Kafka's Envelope request with the user, whose permissions the answering broker checks as if the
 * user had sent them itself.
 *
 * <p>Start reading at {@link dev.ritsem.broker.server.forwarding.UserResponses}.
 */
@NullMarked
package dev.ritsem.broker.server.forwarding;

import org.jspecify.annotations.NullMarked;
