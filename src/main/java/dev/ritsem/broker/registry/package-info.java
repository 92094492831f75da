/**
 * The schema registry: subjects with versions, ids, compatibility, modes. It speaks Confluent's API
 * and keeps its state in Confluent's format, so its clients need no change and a registry moves in
 * by copying its topic.
 *
 * <p>The leader of the topic's only partition is the writer. Start reading at {@link
 * dev.ritsem.broker.registry.RegistryState}.
 */
@NullMarked
package dev.ritsem.broker.registry;

import org.jspecify.annotations.NullMarked;
