package dev.ritsem.service.rest;

import dev.ritsem.model.BrokerId;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.WireException;
import dev.ritsem.routing.BrokerClient;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The producers of a node that no request uses. There are as many as there were requests at the
 * same time, so the brokers have to remember few. Thread-safe.
 */
final class ProducerPool {
  private static final int FREE_MAX = 256;

  private final BrokerClient brokers;
  private final BrokerId self;

  /** The last used one first, because its sequences are mostly those that are needed. */
  private final Deque<PooledProducer> free = new ArrayDeque<>();

  /**
   * @param self gives ids to new producers
   */
  ProducerPool(BrokerClient brokers, BrokerId self) {
    this.brokers = brokers;
    this.self = self;
  }

  /** A producer for one request. */
  CompletionStage<PooledProducer> take() {
    synchronized (this) {
      PooledProducer last = free.pollFirst();
      if (last != null) {
        return CompletableFuture.completedFuture(last);
      }
    }
    return brokers
        .send(
            self,
            ApiKeys.INIT_PRODUCER_ID,
            new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(-1))
        .thenApply(
            response -> {
              InitProducerIdResponseData given = (InitProducerIdResponseData) response;
              ErrorCode error = ErrorCode.of(given.errorCode());
              if (error != ErrorCode.NONE) {
                throw new WireException(error, "this node has no id for a producer; try again");
              }
              return new PooledProducer(given.producerId(), given.producerEpoch());
            });
  }

  /** Takes a producer back all of whose batches were stored or refused. */
  synchronized void release(PooledProducer producer) {
    if (producer.isReusable() && free.size() < FREE_MAX) {
      free.addFirst(producer);
    }
  }
}
