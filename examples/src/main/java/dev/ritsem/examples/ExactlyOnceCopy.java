package dev.ritsem.examples;

import akka.Done;
import akka.actor.typed.ActorSystem;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.DrainingControl;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.Transactional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Copies a topic, each record once and to the partition that it is in, with its key, headers and
 * timestamp. Several copiers share the partitions. Whichever dies, what it had not committed is
 * seen by nobody who reads only what is committed, and copied by another, or by itself when it is
 * back.
 */
public final class ExactlyOnceCopy {
  private final String originals;
  private final String copies;

  /**
   * A copy.
   *
   * @param copies with at least as many partitions as the originals
   */
  public ExactlyOnceCopy(String originals, String copies) {
    this.originals = originals;
    this.copies = copies;
  }

  /**
   * Begins to copy, where the copiers have ended.
   *
   * @param name of this copier among all of them; the same after each start
   */
  public DrainingControl<Done> start(ActorSystem<?> system, String servers, String name) {
    return Transactional.source(
            ConsumerSettings.create(new ByteArrayDeserializer(), new ByteArrayDeserializer())
                .withBootstrapServers(servers)
                .withGroupId("copy-to-" + copies)
                .withAutoOffsetReset("earliest"),
            Subscriptions.topics(originals))
        .map(message ->
            ProducerEnvelope.single(copyOf(message.record()), message.committableOffset()))
        .toMat(
            Transactional.sink(
                ProducerSettings.create(new ByteArraySerializer(), new ByteArraySerializer())
                    .withBootstrapServers(servers),
                "copy-to-" + copies + "-" + name),
            DrainingControl::create)
        .run(system);
  }

  private ProducerRecord<byte[], byte[]> copyOf(ConsumerRecord<byte[], byte[]> original) {
    return new ProducerRecord<>(
        copies,
        original.partition(),
        original.timestamp(),
        original.key(),
        original.value(),
        original.headers());
  }
}
