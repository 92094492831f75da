/**
 * The API for what only Ritsem can do: the calls, their messages, and their form on the wire. Nodes
 * and tools share it.
 *
 * <p>May use: {@code model}. Start reading at {@link dev.ritsem.calls.RitsemCalls}.
 */
@NullMarked
package dev.ritsem.calls;

import org.jspecify.annotations.NullMarked;
