/**
 * Serializers for the streams client, as Kafka's {@code Serde}.
 *
 * <p>{@link dev.ritsem.client.serde.JsonSerde} writes plain JSON. {@link
 * dev.ritsem.client.serde.AvroSerde}, {@link dev.ritsem.client.serde.ProtobufSerde} and {@link
 * dev.ritsem.client.serde.JsonSchemaSerde} use a {@link dev.ritsem.client.serde.SchemaRegistry} and
 * Confluent's wire format, and never block a thread of a stream.
 */
@NullMarked
package dev.ritsem.client.serde;

import org.jspecify.annotations.NullMarked;
