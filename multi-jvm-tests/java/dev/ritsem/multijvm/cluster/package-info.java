/**
 * What three real nodes must survive: each scenario breaks something under load and then holds the
 * cluster to every record it acknowledged. Safety is asserted; how long it took is logged.
 *
 * <p>The scenarios run against Ritsem, and with {@code -Dritsem.multijvm.subject=kafka} against
 * three combined nodes of Apache Kafka, which shows that they ask for nothing a Kafka cluster does
 * not do. Most of them belong to the nightly tier. May use: the harness in {@link
 * dev.ritsem.multijvm}, kafka-clients, JUnit, AssertJ, nothing of Ritsem. Start reading at {@link
 * dev.ritsem.multijvm.cluster.AuditedTopic}.
 */
@NullMarked
package dev.ritsem.multijvm.cluster;

import org.jspecify.annotations.NullMarked;
