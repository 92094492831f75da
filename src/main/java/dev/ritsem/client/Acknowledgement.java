package dev.ritsem.client;

import akka.Done;
import akka.annotation.DoNotInherit;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.TopicPartition;

/**
 * A decision to accept, release, reject or renew a record of a share group, created by {@link
 * ShareMessage}. It takes effect when it reaches {@link Acknowledger}, or with {@link #send}.
 */
@DoNotInherit
public interface Acknowledgement {
  /** The record's partition. */
  TopicPartition partition();

  /** The record's offset. */
  long offset();

  /** Whether the record is accepted, released, rejected or renewed. */
  AcknowledgeType type();

  /**
   * Sends this acknowledgement. Those that are sent at the same time share a request.
   *
   * @return completes when the acknowledgement has taken effect. Fails with an {@link
   *     org.apache.kafka.common.errors.InvalidRecordStateException} if the source no longer holds
   *     the record, because it was acknowledged before or its lock ran out; and with the reason if
   *     the connection was lost or the source has ended. Then the record is delivered again, unless
   *     the leader stored the acknowledgement before the connection was lost
   */
  CompletionStage<Done> send();
}
