package dev.ritsem.broker.tier.metadata;

import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;

/** A record of the metadata topic with its offset. */
record OffsetMetadata(long offset, RemoteLogMetadata metadata) {}
