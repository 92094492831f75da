package dev.ritsem.broker.log.producer;

/**
 * A batch that a partition remembers of a producer, to recognise a repeat.
 *
 * @param timestamp its largest timestamp, ms
 */
public record ProducerBatch(
    int firstSequence, int lastSequence, long firstOffset, long lastOffset, long timestamp) {}
