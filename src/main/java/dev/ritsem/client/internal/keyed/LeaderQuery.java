package dev.ritsem.client.internal.keyed;

import dev.ritsem.client.internal.cluster.TopicMetadata;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A read from the leader of a key's partition, which can be repeated safely.
 *
 * @param <R> type of the result
 */
public interface LeaderQuery<R> {
  ApiMessage request(TopicMetadata topic, int partition, byte[] key);

  /**
   * Reads the response, and releases its buffers.
   *
   * @throws org.apache.kafka.common.errors.RetriableException to have the request repeated
   */
  R result(int partition, ApiMessage response);
}
