/**
 * Akka Persistence on Ritsem topics: a journal, a snapshot store and a read journal. It requires
 * {@code akka-persistence-query}, which {@code akka-persistence-typed} includes.
 *
 * <pre>
 * akka.persistence.journal.plugin = "ritsem.persistence.journal"
 * akka.persistence.snapshot-store.plugin = "ritsem.persistence.snapshot-store"
 * </pre>
 *
 * <p>The plugins connect to the cluster that the {@code ritsem.client} block names.
 */
@NullMarked
package dev.ritsem.client.persistence;

import org.jspecify.annotations.NullMarked;
