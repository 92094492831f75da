/**
 * The cluster's metadata, by subject. Each subject has a package with its part of the image, its
 * events and their format, its requests and its decisions: {@code topic}, {@code broker}, {@code
 * config}, {@code feature}, {@code producer}, {@code quota}, {@code access}, {@code token}. {@link
 * dev.ritsem.broker.metadata.MetadataSubjects} lists them all.
 *
 * <p>The subjects use {@code quorum}, which stores the events, {@code image}, which composes the
 * subjects, and {@code controller}, which runs their decisions. {@code publishing} sends committed
 * events to all brokers. Start reading at {@link dev.ritsem.broker.metadata.image.ClusterImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata;

import org.jspecify.annotations.NullMarked;
