/**
 * Builds a running node out of the layers below, and ends it in order.
 *
 * <p>Start reading at {@link dev.ritsem.node.internal.assembly.NodeAssembly}.
 */
@NullMarked
package dev.ritsem.node.internal.assembly;

import org.jspecify.annotations.NullMarked;
