/**
 * The stages that read: records of all partitions in one stream, or each partition as a source of
 * its own. A stage runs the core of {@code .consumer} or {@code .group} and turns its records into
 * the elements that the public source promises.
 *
 * <p>Start reading at {@link dev.ritsem.client.internal.source.ConsumerStage}.
 */
@NullMarked
package dev.ritsem.client.internal.source;

import org.jspecify.annotations.NullMarked;
