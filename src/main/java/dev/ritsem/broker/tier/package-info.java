/**
 * Tiered storage (KIP-405): closed segments are copied to a remote storage, and are read from there
 * when the local disk does not have them any more. {@code .storage} has the storage backends,
 * {@code .metadata} knows which segments are there.
 *
 * <p>
 */
@NullMarked
package dev.ritsem.broker.tier;

import org.jspecify.annotations.NullMarked;
