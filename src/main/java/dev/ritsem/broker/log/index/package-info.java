/**
 * The indexes of a segment in Kafka's formats: from offsets to positions, from times to offsets,
 * and the aborted transactions. All can be made again from the records.
 *
 * <p>Start reading at {@link dev.ritsem.broker.log.index.OffsetIndex}.
 */
@NullMarked
package dev.ritsem.broker.log.index;

import org.jspecify.annotations.NullMarked;
