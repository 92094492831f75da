/**
 * Conditional appends and reads by key. Start reading at {@link
 * dev.ritsem.client.internal.keyed.KeyedCore}, which {@link
 * dev.ritsem.client.internal.keyed.KeyedClient} runs in a stream stage.
 */
@NullMarked
package dev.ritsem.client.internal.keyed;

import org.jspecify.annotations.NullMarked;
