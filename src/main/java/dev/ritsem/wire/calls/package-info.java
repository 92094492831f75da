/**
 * The API for what only Ritsem can do: the calls, their messages, and their form on the wire. Nodes
 * and tools share it.
 *
 * <p>Start reading at {@link dev.ritsem.wire.calls.RitsemCalls}.
 */
@NullMarked
package dev.ritsem.wire.calls;

import org.jspecify.annotations.NullMarked;
