package dev.ritsem.client.internal.task;

import dev.ritsem.base.time.Backoff;
import dev.ritsem.client.internal.ClientConfig;
import dev.ritsem.client.internal.cluster.MetadataLimits;
import dev.ritsem.client.internal.consumer.FetchCore;
import dev.ritsem.client.internal.consumer.FetchLimits;
import dev.ritsem.client.internal.consumer.Position;
import dev.ritsem.client.internal.consumer.ReadPlan;
import dev.ritsem.client.internal.producer.ProducerCore;
import dev.ritsem.client.internal.producer.ProducerLimits;
import dev.ritsem.client.internal.settings.ConnectionKeys;
import dev.ritsem.client.internal.settings.ProducerKeys;
import dev.ritsem.client.internal.state.ApplicationTopics;
import dev.ritsem.client.internal.transaction.TransactionLimits;
import dev.ritsem.client.internal.transaction.TransactionalProducerCore;
import dev.ritsem.wire.record.Compression;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Creates the consumer and producer cores of one stage of an application. */
record CoreFactory(
    ClientConfig config,
    ApplicationTopics topics,
    List<BrokerAddress> bootstrap,
    RandomGenerator random) {
  static final int FETCH_WAIT_MS = 500;

  private static final int FETCH_BYTES = 1024 * 1024;
  private static final long BUFFER_BYTES = 4L * FETCH_BYTES;
  private static final int PRODUCER_BATCH_BYTES = 256 * 1024;
  private static final int REQUESTS_IN_FLIGHT = 5;
  private static final short ACKS_ALL = -1;

  /** The longest wait for a topic, a coordinator or a commit. */
  long maxBlockMs() {
    return config.get(ProducerKeys.MAX_BLOCK_MS);
  }

  /** An application waits for its cluster, unless the user has set a limit. */
  MetadataLimits metadataLimits(boolean autoCreateTopics) {
    ClientConfig patient =
        config.isGiven(ConnectionKeys.BROKER_UNAVAILABLE_MAX_MS)
            ? config
            : config.with(ConnectionKeys.BROKER_UNAVAILABLE_MAX_MS, Long.MAX_VALUE);
    return patient.metadataLimits(autoCreateTopics);
  }

  Backoff backoff() {
    return new Backoff(backoffMs(), backoffMaxMs(), random);
  }

  /**
   * A reader of committed records. It starts with the whole of these topics, and fails on an
   * invalid offset without a reset position.
   */
  FetchCore fetcher(Set<String> wholeTopics, Optional<Position> reset, long nowMs) {
    return new FetchCore(
        bootstrap,
        new ReadPlan(wholeTopics, Position.earliest(), Map.of(), Map.of(), Optional.empty()),
        new FetchLimits(
            /* minBytes= */ 1,
            FETCH_BYTES,
            FETCH_BYTES,
            FETCH_WAIT_MS,
            2 * BUFFER_BYTES,
            reset,
            /* readCommitted= */ true,
            /* checkCrcs= */ true,
            /* apiTimeoutMs= */ Long.MAX_VALUE / 2,
            backoffMs(),
            backoffMaxMs(),
            metadataLimits(false)),
        random,
        nowMs);
  }

  ProducerCore producer(long nowMs) {
    return new ProducerCore(bootstrap, producerLimits(false), null, random, nowMs);
  }

  TransactionalProducerCore transactionalProducer(int partition, long nowMs) {
    TransactionLimits limits =
        new TransactionLimits(
            topics.applicationId() + "-task-" + partition,
            config.get(ProducerKeys.TRANSACTION_TIMEOUT_MS),
            maxBlockMs(),
            backoffMs(),
            backoffMaxMs());
    return new TransactionalProducerCore(
        bootstrap, producerLimits(true), limits, null, random, nowMs);
  }

  private ProducerLimits producerLimits(boolean idempotent) {
    return new ProducerLimits(
        ACKS_ALL,
        idempotent,
        PRODUCER_BATCH_BYTES,
        BUFFER_BYTES,
        config.get(ProducerKeys.MAX_REQUEST_SIZE),
        Compression.ofName(config.get(ProducerKeys.COMPRESSION_TYPE)).orElseThrow(),
        /* lingerMs= */ 0,
        maxBlockMs(),
        config.get(ConnectionKeys.REQUEST_TIMEOUT_MS),
        REQUESTS_IN_FLIGHT,
        Integer.MAX_VALUE,
        backoffMs(),
        backoffMaxMs(),
        /* ignoreKeys= */ false,
        metadataLimits(false));
  }

  private long backoffMs() {
    return config.get(ConnectionKeys.RETRY_BACKOFF_MS);
  }

  private long backoffMaxMs() {
    return config.get(ConnectionKeys.RETRY_BACKOFF_MAX_MS);
  }
}
