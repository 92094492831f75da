/**
 * Requests for logins, ACLs, quotas, SCRAM users and delegation tokens.
 *
 * <p>Start reading at {@code SaslAuthenticateHandler}.
 */
@NullMarked
package dev.ritsem.broker.server.handler.access;

import org.jspecify.annotations.NullMarked;
