/**
 * The comparison of Ritsem's stateful operators with Kafka Streams. Start reading at {@code
 * KafkaStreamsDifferenceIT}.
 */
@NullMarked
package dev.ritsem.multijvm.operators;

import org.jspecify.annotations.NullMarked;
