/**
 * The differential test: the same requests go to Apache Kafka and to Ritsem, and the answers are
 * compared field by field.
 *
 * <p>A {@link dev.ritsem.multijvm.differential.Scenario} is a short sequence of requests, made from
 * a seed by {@link dev.ritsem.multijvm.differential.ScenarioWriter}. {@link
 * dev.ritsem.multijvm.differential.Duel} plays it at both servers, step by step. What a server
 * makes up (ids, times) is replaced by {@link dev.ritsem.multijvm.differential.ServerMemory}, and
 * {@link dev.ritsem.multijvm.differential.KnownDifferences} reads from
 * docs/reference/kafka-compatibility.md what may differ. May use: kafka-clients, Jackson, JUnit,
 * AssertJ and the harness, nothing of Ritsem. Start reading at {@code ApacheKafkaDifferenceIT}.
 */
@NullMarked
package dev.ritsem.multijvm.differential;

import org.jspecify.annotations.NullMarked;
