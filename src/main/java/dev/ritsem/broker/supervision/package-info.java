/**
 * What happens when an actor fails: it resumes or restarts, or its failure escalates to a restart
 * of the node. docs/internals/supervision.md has the tree.
 *
 * <p>Start reading at {@link dev.ritsem.broker.supervision.Supervised}.
 */
@NullMarked
package dev.ritsem.broker.supervision;

import org.jspecify.annotations.NullMarked;
