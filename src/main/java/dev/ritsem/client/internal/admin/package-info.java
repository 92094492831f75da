/**
 * The admin operations: requests to the brokers that can answer them, retries, and the types of
 * Kafka's admin client.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.admin.ClusterGroups}.
 */
@NullMarked
package dev.ritsem.client.internal.admin;

import org.jspecify.annotations.NullMarked;
