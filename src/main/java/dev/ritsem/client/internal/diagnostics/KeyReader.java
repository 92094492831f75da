package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.calls.RitsemCalls;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.TopicLeaders;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A reader of one key's records at their partition's leader. Thread-safe; does not retry.
 *
 * @param threads parse responses, which is too slow for an event loop
 */
public record KeyReader(BrokerClient brokers, Executor threads) {
  /** Reads one page. Fails with a retriable error if the partition has no usable leader. */
  public CompletionStage<KeyPage> read(TopicLeaders topic, KeyRead read) {
    BrokerId leader = topic.leader(read.partition());
    if (leader == null) {
      return CompletableFuture.failedFuture(
          new LeaderNotAvailableException(
              "partition %s has no leader".formatted(read.partition())));
    }
    return brokers
        .send(leader, ApiKeys.ENVELOPE, RitsemCalls.READ_KEY.request(read))
        .thenApplyAsync(response -> page((EnvelopeResponseData) response), threads);
  }

  private static KeyPage page(EnvelopeResponseData response) {
    try {
      return RitsemCalls.READ_KEY.result(response);
    } catch (UnknownTopicOrPartitionException e) {
      // If the topic was deleted instead, a later attempt finds that in this node's metadata.
      throw new LeaderNotAvailableException("the leader does not know the topic yet", e);
    }
  }
}
