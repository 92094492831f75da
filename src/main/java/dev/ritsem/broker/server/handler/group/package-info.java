/**
 * Requests of the members of groups of each type, for committed offsets, and for the groups
 * themselves.
 *
 * <p>Start reading at {@code FindCoordinatorHandler}.
 */
@NullMarked
package dev.ritsem.broker.server.handler.group;

import org.jspecify.annotations.NullMarked;
