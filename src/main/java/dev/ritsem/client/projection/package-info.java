/**
 * Topics as sources for Akka Projections. Requires the optional dependency {@code
 * akka-projection-core}.
 */
@NullMarked
package dev.ritsem.client.projection;

import org.jspecify.annotations.NullMarked;
