/**
 * Requests for the cluster as a whole: versions, brokers, voters, features, and metrics that
 * clients push.
 *
 * <p>Start reading at {@code ApiVersionsHandler}.
 */
@NullMarked
package dev.ritsem.broker.server.handler.cluster;

import org.jspecify.annotations.NullMarked;
