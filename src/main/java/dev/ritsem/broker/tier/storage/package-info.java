/**
 * The storage backends of tiered storage, behind Kafka's {@code RemoteStorageManager}: a shared
 * directory, S3, and plugins for Kafka. A segment and its indexes are one object, with the same
 * name and content in a directory and in a bucket.
 *
 * <p>All calls block; {@code dev.ritsem.broker.tier} has the threads for them. Start reading at
 * {@link dev.ritsem.broker.tier.storage.TierStorages}.
 */
@NullMarked
package dev.ritsem.broker.tier.storage;

import org.jspecify.annotations.NullMarked;
