package dev.ritsem.multijvm.transaction;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.Clients;
import dev.ritsem.multijvm.RealCluster;
import dev.ritsem.multijvm.RealNode;
import dev.ritsem.multijvm.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Apache Kafka's system test for transactions: for each partition a copier without a group
 * membership copies one topic to another and sometimes aborts, while nodes are killed and
 * restarted, and copiers crash. The copy must equal the original.
 *
 * <p>{@code -Dritsem.copier.messages=N} sets the number of messages.
 */
@Tag("nightly")
@Timeout(3_600)
class MessageCopierIT {
  private static final int MESSAGES = Integer.getInteger("ritsem.copier.messages", 18_000);
  private static final int ROUNDS = 6;
  private static final int PARTITIONS = 3;
  private static final int PAUSE_MS = 10;

  @RegisterExtension final RealCluster cluster = RealCluster.of(3).with(TransactionalTopic.quick());

  private final List<Worker> copiers = new ArrayList<>();

  @Test
  void withAllFaultsTheCopyEqualsTheOriginal(@TempDir Path directory) {
    long seed = Seed.chosen();
    System.out.println("MessageCopierIT: " + MESSAGES + ", " + Seed.replay(getClass(), seed));
    Random random = new Random(seed);
    cluster.start(directory);
    TransactionalTopic original =
        TransactionalTopic.createReplicated(cluster, "original", PARTITIONS);
    TransactionalTopic copy = TransactionalTopic.createReplicated(cluster, "copy", PARTITIONS);
    CommittedWork work = new CommittedWork(cluster, "copiers", original);
    try {
      for (int p = 0; p < PARTITIONS; p++) {
        copiers.add(Worker.start(copier(work, copy, p), seed + p));
      }
      for (int round = 0; round < ROUNDS; round++) {
        write(original, round * (MESSAGES / ROUNDS), MESSAGES / ROUNDS);
        RealNode victim = cluster.node(1 + round % 3);
        if (round % 2 == 0) {
          victim.kill();
        } else {
          victim.stop();
        }
        int dies = random.nextInt(PARTITIONS);
        copiers.get(dies).crash();
        copiers.set(dies, Worker.start(copier(work, copy, dies), random.nextLong()));
        victim.start();
        cluster.awaitAll();
        Clients.awaitAllInSync(cluster, copy.name(), 3);
        System.out.println("MessageCopierIT: " + work.done() + " done; " + copiers);
      }
      work.awaitAll(() -> copiers + "\n" + cluster.logTails());
    } finally {
      copiers.forEach(Worker::close);
    }
    copy.awaitQuiet(cluster::logTails);
    for (int p = 0; p < PARTITIONS; p++) {
      assertThat(copy.values(p, READ_COMMITTED))
          .as("partition " + p)
          .isEqualTo(original.values(p, READ_COMMITTED));
    }
  }

  private Worker.Plan copier(CommittedWork work, TransactionalTopic copy, int partition) {
    return new Worker.Plan(
        cluster,
        "copier-" + partition,
        work.group(),
        Map.of(),
        consumer -> consumer.assign(List.of(work.input().partition(partition))),
        record -> List.of(copied(record, copy)),
        PAUSE_MS);
  }

  private static ProducerRecord<byte[], byte[]> copied(
      ConsumerRecord<byte[], byte[]> record, TransactionalTopic copy) {
    return new ProducerRecord<>(copy.name(), record.partition(), null, record.value());
  }

  private void write(TransactionalTopic original, int from, int count) {
    try (KafkaProducer<byte[], byte[]> producer = Clients.producer(cluster, Map.of())) {
      Clients.produce(
          producer,
          IntStream.range(from, from + count)
              .mapToObj(i -> original.record(i % PARTITIONS, "message " + i))
              .toList());
    }
  }
}
