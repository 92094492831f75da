/**
 * The client quotas of this broker: what clients use, and how long they have to wait. {@link
 * dev.ritsem.broker.server.quota.ClientQuotas} holds the shared state, {@link
 * dev.ritsem.broker.server.quota.ConnectionQuota} charges the requests of one connection. The
 * arithmetic is that of Kafka's own classes.
 *
 * <p>Start reading at {@link dev.ritsem.broker.server.quota.ClientQuotas}.
 */
@NullMarked
package dev.ritsem.broker.server.quota;

import org.jspecify.annotations.NullMarked;
