/** Attempts to exhaust the heap of a node. Start with {@code MemoryExhaustionIT}. */
@NullMarked
package dev.ritsem.multijvm.memory;

import org.jspecify.annotations.NullMarked;
