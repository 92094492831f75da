package dev.ritsem.service.rest.produce;

import akka.actor.typed.ActorSystem;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.Connector;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.transport.MetadataSize;
import dev.ritsem.client.internal.transport.NodeConnector;
import dev.ritsem.wire.routing.TopicLeaders;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Lends each request a producer. A producer reports its results in order, so one that is shared
 * would let a partition without a leader delay all users. There are as many as there were requests
 * at the same time, until the memory budget takes idle ones back. Thread-safe.
 */
public final class ProducerPool {
  private static final int FREE_MAX = 256;

  /** How long a request waits for a partition that does not take records. */
  private static final long DELIVERY_MS = 20_000;

  private static final int REQUEST_MS = 3_000;

  /** Most topics take batches of a megabyte. */
  private static final int BATCH_BYTES = 900_000;

  /** More than a request has, so that the topic decides what is too large. */
  private static final int REQUEST_BYTES_MAX = 16 << 20;

  private final Supplier<PooledProducer> producers;
  private final UserMemory memory;

  /** The last used one first, because it mostly knows the topic. */
  private final BlockingDeque<PooledProducer> free = new LinkedBlockingDeque<>(FREE_MAX);

  public ProducerPool(NodeConnector node, UserMemory memory, ActorSystem<?> system) {
    this.memory = memory;
    this.producers =
        () ->
            new PooledProducer(
                node,
                connector -> SendProducer.create(settings(connector), system),
                memory.budget().transients(),
                this::closeIfFree);
  }

  public static ProducerSettings<ByteBuffer, ByteBuffer> settings(Connector connector) {
    Serializer<ByteBuffer> bytes = (topic, buffer) -> Utils.toNullableArray(buffer);
    return ProducerSettings.create(bytes, bytes)
        .withConnector(connector)
        .withLingerMs(0)
        .withProperty(ConnectionKeys.REQUEST_TIMEOUT_MS.name(), String.valueOf(REQUEST_MS))
        .withBatchSize(BATCH_BYTES)
        .withBufferMemory(2L * REQUEST_BYTES_MAX)
        .withProperty(ProducerKeys.MAX_REQUEST_SIZE.name(), String.valueOf(REQUEST_BYTES_MAX))
        .withProperty(ProducerKeys.MAX_BLOCK_MS.name(), String.valueOf(DELIVERY_MS))
        .withProperty(ProducerKeys.DELIVERY_TIMEOUT_MS.name(), String.valueOf(DELIVERY_MS));
  }

  /**
   * Lends a producer until the work ends. One whose work has failed is not used again.
   *
   * @param user is charged for the producer meanwhile, and for what it adds to the logs
   * @param partitions those that the work writes to
   * @throws dev.ritsem.broker.http.HttpException with status 429 if the user holds too much memory
   */
  <T> CompletionStage<T> lend(
      String user,
      TopicLeaders topic,
      Set<Integer> partitions,
      Function<SendProducer<ByteBuffer, ByteBuffer>, CompletionStage<T>> work) {
    return memory.holding(
        user,
        MetadataSize.ofTopic(topic.partitions()),
        claim -> {
          PooledProducer producer = take(user);
          return work.apply(producer.borrow(user, claim, topic.name(), partitions))
              .whenComplete((result, failure) -> takeBack(producer, failure == null));
        });
  }

  private PooledProducer take(String user) {
    for (PooledProducer producer : free) {
      if (producer.suits(user) && free.remove(producer)) {
        return producer;
      }
    }
    return producers.get();
  }

  private void takeBack(PooledProducer producer, boolean isUsable) {
    producer.giveBack();
    if (isUsable && free.offerFirst(producer)) {
      // Only now, because a loss of the memory has to find it in the pool.
      producer.charge();
    } else {
      producer.close();
    }
  }

  private void closeIfFree(PooledProducer producer) {
    if (free.remove(producer)) {
      producer.close();
    }
  }

  public void close() {
    free.forEach(PooledProducer::close);
  }
}
