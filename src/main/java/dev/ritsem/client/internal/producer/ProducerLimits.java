package dev.ritsem.client.internal.producer;

import dev.ritsem.client.internal.cluster.MetadataLimits;
import dev.ritsem.wire.record.Compression;

/**
 * The settings of a producer core, with Kafka's names.
 *
 * @param acks -1 for all in-sync replicas, 1 for the leader, 0 for none
 * @param idempotent whether batches have a producer id and sequences
 * @param batchSizeBytes size from which on a batch takes no further record
 * @param bufferMemoryBytes bound of unacknowledged records
 * @param maxInFlight most requests to one broker without a response
 * @param retries most retries of a batch
 * @param ignoreKeys whether records with keys are placed like those without
 */
public record ProducerLimits(
    short acks,
    boolean idempotent,
    int batchSizeBytes,
    long bufferMemoryBytes,
    int maxRequestBytes,
    Compression compression,
    long lingerMs,
    long deliveryTimeoutMs,
    int requestTimeoutMs,
    int maxInFlight,
    int retries,
    long retryBackoffMs,
    long retryBackoffMaxMs,
    boolean ignoreKeys,
    MetadataLimits metadata) {}
