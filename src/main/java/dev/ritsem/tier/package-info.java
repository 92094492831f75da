/**
 * Tiered storage (KIP-405): closed segments are copied to a remote storage, and are read from there
 * when the local disk does not have them any more. {@code .storage} has the storage backends,
 * {@code .metadata} knows which segments are there.
 *
 * <p>May use: {@code model}, {@code config}, {@code metrics}, {@code record}, {@code protocol},
 * {@code routing}, {@code log}, {@code metadata}, {@code replication}, and Kafka's interfaces of
 * plugins, {@code org.apache.kafka.server.log.remote.storage}.
 */
@NullMarked
package dev.ritsem.tier;

import org.jspecify.annotations.NullMarked;
