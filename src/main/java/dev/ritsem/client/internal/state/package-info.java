/**
 * The operators of stateful streams. Start reading at {@link
 * dev.ritsem.client.internal.state.GraphRun}.
 */
@NullMarked
package dev.ritsem.client.internal.state;

import org.jspecify.annotations.NullMarked;
