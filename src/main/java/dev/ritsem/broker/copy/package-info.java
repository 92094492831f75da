/**
 * What links and backups have in common: reading the offsets, groups and configs of a cluster
 * through Kafka's protocol, and checking batches before a mirror appends them.
 */
@NullMarked
package dev.ritsem.broker.copy;

import org.jspecify.annotations.NullMarked;
