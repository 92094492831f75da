/**
 * All uses of Akka's private API in the client. Start reading at {@link
 * dev.ritsem.client.internal.akkainternal.GraphWiring}.
 */
@NullMarked
package dev.ritsem.client.internal.akkainternal;

import org.jspecify.annotations.NullMarked;
