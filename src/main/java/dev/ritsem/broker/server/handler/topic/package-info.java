/**
 * Requests for topics and their partitions: metadata, creation, deletion, moves, elections and log
 * directories.
 *
 * <p>Start reading at {@code MetadataHandler}.
 */
@NullMarked
package dev.ritsem.broker.server.handler.topic;

import org.jspecify.annotations.NullMarked;
