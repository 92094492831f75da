/**
 * The local copies of an application's state. Start reading at {@link
 * dev.ritsem.client.internal.store.Store}.
 */
@NullMarked
package dev.ritsem.client.internal.store;

import org.jspecify.annotations.NullMarked;
