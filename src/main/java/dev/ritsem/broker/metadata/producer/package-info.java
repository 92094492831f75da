/**
 * The allocation of producer ids (KIP-730). Start reading at {@link
 * dev.ritsem.broker.metadata.producer.ProducerIdsImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.producer;

import org.jspecify.annotations.NullMarked;
