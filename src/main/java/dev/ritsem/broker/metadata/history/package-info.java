/**
 * The latest changes of the cluster, as people read them: kept in the metadata, so that they are
 * the same on every node and survive restarts. The node with the controller compares images and
 * records the differences.
 *
 * <p>Start reading at {@link dev.ritsem.broker.metadata.history.ImageChanges}.
 */
@NullMarked
package dev.ritsem.broker.metadata.history;

import org.jspecify.annotations.NullMarked;
