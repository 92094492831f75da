/**
 * What happens when an actor fails: it resumes or restarts, or its failure escalates to a restart
 * of the node. docs/internals/supervision.md has the tree.
 *
 * <p>May use: {@code model}, {@code calls}, Akka. Start reading at {@link
 * dev.ritsem.supervision.Supervised}.
 */
@NullMarked
package dev.ritsem.supervision;

import org.jspecify.annotations.NullMarked;
