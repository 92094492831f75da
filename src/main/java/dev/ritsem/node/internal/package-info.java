/** The implementation of a node. Applications must not use it. */
@NullMarked
package dev.ritsem.node.internal;

import org.jspecify.annotations.NullMarked;
