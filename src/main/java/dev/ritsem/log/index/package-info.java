/**
 * The indexes of a segment in Kafka's formats: from offsets to positions, from times to offsets,
 * and the aborted transactions. All can be made again from the records.
 *
 * <p>May use: {@code log.disk}. Start reading at {@link dev.ritsem.log.index.OffsetIndex}.
 */
@NullMarked
package dev.ritsem.log.index;

import org.jspecify.annotations.NullMarked;
