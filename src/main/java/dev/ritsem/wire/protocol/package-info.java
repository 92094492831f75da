/**
 * Kafka's wire protocol as bytes and messages: cutting a request out of a frame, laying a response
 * out as header bytes and record slices, the same two for clients, and the table of API versions
 * that a node serves. The message classes themselves are those that kafka-clients generates from
 * the protocol's schemas. Nothing here does I/O, keeps state between messages or knows a broker.
 *
 * <p>Start reading at {@link dev.ritsem.wire.protocol.RequestDecoder} and {@link
 * dev.ritsem.wire.protocol.ResponseEncoder}.
 */
@NullMarked
package dev.ritsem.wire.protocol;

import org.jspecify.annotations.NullMarked;
