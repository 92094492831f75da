package dev.ritsem.client;

import akka.annotation.DoNotInherit;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * A record of a share group, an element of {@link Consumer#shareSource}. No other member receives
 * it until it is acknowledged, or its lock runs out ({@code share.record.lock.duration.ms} of the
 * group, 30 seconds). Each method creates an {@link Acknowledgement}, which has to be sent.
 *
 * @param <K> type of the key
 * @param <V> type of the value
 */
@DoNotInherit
public interface ShareMessage<K, V> {
  /** The record; {@link ConsumerRecord#deliveryCount} is 1 at its first delivery. */
  ConsumerRecord<K, V> record();

  /** The record is processed, and never delivered again. */
  Acknowledgement accept();

  /** The record is delivered again, to any member, until its deliveries are used up. */
  Acknowledgement release();

  /** The record cannot be processed, and is never delivered again. */
  Acknowledgement reject();

  /** The record needs more time: its lock starts anew. Brokers support it since Kafka 4.2. */
  Acknowledgement renew();
}
