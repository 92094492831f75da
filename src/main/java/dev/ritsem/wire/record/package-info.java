/**
 * The record batch format v2, byte for byte Kafka's: reading a batch's header in place, validating
 * what clients send, iterating over records, building batches, compression. Bytes go in and out as
 * {@link java.nio.ByteBuffer}s; nothing here does I/O, keeps state or knows a partition.
 *
 * <p>Start reading at {@link dev.ritsem.wire.record.RecordBatch}, which describes the format.
 */
@NullMarked
package dev.ritsem.wire.record;

import org.jspecify.annotations.NullMarked;
