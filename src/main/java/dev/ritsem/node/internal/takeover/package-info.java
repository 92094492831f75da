/**
 * The takeover of a stopped Apache Kafka node: its log directories become those of a Ritsem node.
 *
 * <p>Start reading at {@link dev.ritsem.node.internal.takeover.KafkaTakeover}.
 */
@NullMarked
package dev.ritsem.node.internal.takeover;

import org.jspecify.annotations.NullMarked;
