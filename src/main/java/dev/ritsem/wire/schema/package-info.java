/**
 * The three kinds of schemas that a registry keeps: reads their texts, gives the texts that are
 * stored and compared, finds what keeps the data of one schema from being read with another, and
 * reads and checks values. No I/O, no state, no clock. Texts and values come from users with few
 * permissions, so all work has limits.
 *
 * <p>Start reading at {@link dev.ritsem.wire.schema.ParsedSchema}; behind it are {@code
 * AvroSchema}, {@code ProtobufSchema} and {@code JsonSchema}, each with a comparison.
 */
@NullMarked
package dev.ritsem.wire.schema;

import org.jspecify.annotations.NullMarked;
