/**
 * Topics, users, quotas, ACLs, schemas and connectors as files: reads and writes them in the form
 * of Strimzi's KafkaTopic, KafkaUser and KafkaConnector, compares them with a cluster, and makes
 * the changes. The comparison is pure; the cluster is read and changed through Kafka's protocol and
 * the REST API of Kafka Connect, so that it may be one of Apache Kafka.
 *
 * <p>Start reading at {@link dev.ritsem.tool.plan.Planner}.
 */
@NullMarked
package dev.ritsem.tool.plan;

import org.jspecify.annotations.NullMarked;
