/**
 * The replication of committed metadata to all brokers. Each broker's {@link
 * dev.ritsem.broker.metadata.publishing.ImageFollower} fetches events or a whole image from the
 * {@link dev.ritsem.broker.metadata.publishing.ImageFeed} on the controller's node. The package
 * also has the serializer of all messages between brokers and controller.
 *
 * <p>The {@code …Core} classes depend on neither Akka nor clocks.
 *
 * <p>Start reading at {@link dev.ritsem.broker.metadata.publishing.ImageFollower}.
 */
@NullMarked
package dev.ritsem.broker.metadata.publishing;

import org.jspecify.annotations.NullMarked;
