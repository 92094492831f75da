package dev.ritsem.client;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A partition that is assigned to the source, as a source of its own. It completes when the
 * partition is revoked; when the partition is assigned again, a new one is emitted.
 *
 * <p>Each partition source can be materialized only once, and a slow one does not delay the others.
 * If its downstream fails, a new source is emitted after a backoff. That source starts at the
 * committed offset or, if no offsets are committed, at the first record that was not consumed. If
 * its downstream cancels, the partition is not read until you call {@link Control#seek} or it is
 * assigned again. All partition sources end when the outer source ends or is cancelled.
 *
 * @param <A> type of the attachment
 * @param <E> type of the elements
 * @param attachment the value that the {@link AssignmentHandler} attached; empty if it attached
 *     none
 * @param source the partition's records, in order
 */
public record AssignedSource<A, E>(
    TopicPartition partition, Optional<A> attachment, Source<E, NotUsed> source) {}
