/**
 * Deliveries that the broker decides on. Delayed delivery: records of the topic {@code T.delayed}
 * are appended to the topic T when they are due. {@link
 * dev.ritsem.broker.server.delivery.DelayedDelivery} finds the partitions, {@link
 * dev.ritsem.broker.server.delivery.DelayedPartition} moves the records of one, {@link
 * dev.ritsem.broker.server.delivery.DeliverySchedule} decides which are next.
 *
 * <p>Dead letters of share groups: {@link dev.ritsem.broker.server.delivery.DeadLetterTopics}.
 *
 * <p>Time to live: {@link dev.ritsem.broker.server.delivery.ExpiredRecords} leaves out expired
 * records.
 *
 * <p>Start reading at {@link dev.ritsem.broker.server.delivery.DelayedPartition}, which has the
 * guarantees.
 */
@NullMarked
package dev.ritsem.broker.server.delivery;

import org.jspecify.annotations.NullMarked;
