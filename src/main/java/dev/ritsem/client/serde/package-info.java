/** Serializers for the streams client, as Kafka's {@code Serde}. */
@NullMarked
package dev.ritsem.client.serde;

import org.jspecify.annotations.NullMarked;
