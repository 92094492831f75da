/**
 * Every use of Akka's private API: internal messages and classes, and the paths of its system
 * actors. Another version of Akka may change any of them, so each use has a test. The public API
 * has no equivalent for them.
 *
 * <p>Start reading at {@link dev.ritsem.broker.akkainternal.ClusterInternals}.
 */
@NullMarked
package dev.ritsem.broker.akkainternal;

import org.jspecify.annotations.NullMarked;
