package dev.ritsem.service.rest.produce;

import akka.actor.typed.ActorSystem;
import dev.ritsem.client.Connector;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import java.nio.ByteBuffer;
import java.util.Objects;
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
 * at the same time. Thread-safe.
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

  private final Supplier<SendProducer<ByteBuffer, ByteBuffer>> producers;

  /** The last used one first, because it mostly knows the topic. */
  private final BlockingDeque<SendProducer<ByteBuffer, ByteBuffer>> free =
      new LinkedBlockingDeque<>(FREE_MAX);

  public ProducerPool(Connector connector, ActorSystem<?> system) {
    this.producers = () -> SendProducer.create(settings(connector), system);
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

  /** Lends a producer until the work ends. One whose work has failed is not used again. */
  <T> CompletionStage<T> lend(
      Function<SendProducer<ByteBuffer, ByteBuffer>, CompletionStage<T>> work) {
    SendProducer<ByteBuffer, ByteBuffer> producer =
        Objects.requireNonNullElseGet(free.pollFirst(), producers);
    return work.apply(producer)
        .whenComplete(
            (result, failure) -> {
              if (failure != null || !free.offerFirst(producer)) {
                producer.close();
              }
            });
  }

  public void close() {
    free.forEach(SendProducer::close);
  }
}
