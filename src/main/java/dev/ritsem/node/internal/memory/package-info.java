/**
 * The parts of the memory budget that need a whole node: the size of the metadata, the state of the
 * heap, and what operators are told. Start with {@link
 * dev.ritsem.node.internal.memory.MemoryWatch}.
 */
@NullMarked
package dev.ritsem.node.internal.memory;

import org.jspecify.annotations.NullMarked;
