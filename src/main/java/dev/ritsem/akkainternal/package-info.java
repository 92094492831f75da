/**
 * Every use of Akka's private API: internal messages and classes, and the paths of its system
 * actors. Another version of Akka may change any of them, so each use has a test. The public API
 * has no equivalent for them.
 *
 * <p>May use: {@code model}, Akka. Start reading at {@link
 * dev.ritsem.akkainternal.ClusterInternals}.
 */
@NullMarked
package dev.ritsem.akkainternal;

import org.jspecify.annotations.NullMarked;
