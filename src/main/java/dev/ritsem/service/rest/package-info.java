/**
 * Kafka for those without a client of its protocol, over HTTP: records in and out. The paths are
 * those of REST Proxy v2, which others serve too, and simpler ones of our own.
 *
 * <p>Users have the permissions and quotas that they have at the node's listeners. The node then
 * writes and reads for them, so it needs the permissions in front of each request to a broker.
 *
 * <p>Start reading at {@link dev.ritsem.service.rest.RestRoutes}. The pure core {@code ProduceBody}
 * reads the bodies of requests.
 */
@NullMarked
package dev.ritsem.service.rest;

import org.jspecify.annotations.NullMarked;
