/**
 * The metadata of an Apache Kafka cluster (KRaft, KIP-500), read from a node's directory while that
 * node is stopped or running, and turned into events of Ritsem's subjects. Nothing here writes
 * Kafka's files.
 *
 * <p>Start reading at {@link dev.ritsem.broker.metadata.kraft.KraftMetadata}.
 */
@NullMarked
package dev.ritsem.broker.metadata.kraft;

import org.jspecify.annotations.NullMarked;
