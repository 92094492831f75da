/**
 * The records of the group coordinator: {@link
 * dev.ritsem.broker.coordinator.group.record.GroupEvent} has the events of a group, {@link
 * dev.ritsem.broker.coordinator.group.record.GroupRecordFormat} their format in {@code
 * __consumer_offsets}, with a {@code RecordSchema} for each record type of the newer protocols. It
 * is Kafka's, so that Kafka's tools can read this log and Ritsem can read Kafka's.
 *
 * <p>Start reading at {@link dev.ritsem.broker.coordinator.group.record.GroupEvent}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.record;

import org.jspecify.annotations.NullMarked;
