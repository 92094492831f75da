/**
 * Requests to the brokers of a cluster, over whichever way leads there: to the leaders of
 * partitions, the coordinators of groups and transactional ids, the controller, or any broker. The
 * responses of several brokers are merged, with the reason where one is missing.
 *
 * <p>Start reading at {@link dev.ritsem.wire.routing.ClusterClient}.
 */
@NullMarked
package dev.ritsem.wire.routing;

import org.jspecify.annotations.NullMarked;
