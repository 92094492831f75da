import akka.Done;
import akka.actor.ActorSystem;
import akka.kafka.CommitterSettings;
import akka.kafka.ConsumerMessage.Committable;
import akka.kafka.ConsumerSettings;
import akka.kafka.ProducerMessage;
import akka.kafka.ProducerSettings;
import akka.kafka.Subscriptions;
import akka.kafka.javadsl.Consumer;
import akka.kafka.javadsl.Producer;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.bench.StreamsBench;
import dev.ritsem.bench.StreamsClient;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Streams of Alpakka Kafka with its default settings, for {@code scripts/bench/streams}. Compiled
 * at run time against the jars of multi-jvm-tests/external/alpakka-kafka-4.0.2.xml.
 */
final class AlpakkaStreams implements StreamsClient {
  private final ActorSystem system = ActorSystem.create("streams");
  private final String bootstrap = System.getenv("BOOTSTRAP");

  public static void main(String[] arguments) throws Exception {
    StreamsBench.run(new AlpakkaStreams(), arguments);
  }

  @Override
  public ActorSystem system() {
    return system;
  }

  @Override
  public Sink<ProducerRecord<byte[], byte[]>, CompletionStage<Done>> sink(
      Map<String, String> settings) {
    return Producer.plainSink(producer(settings));
  }

  @Override
  public Source<ConsumerRecord<byte[], byte[]>, ?> source(Set<TopicPartition> partitions) {
    return Consumer.plainSource(
        consumer("unused"), Subscriptions.assignment(partitions.toArray(TopicPartition[]::new)));
  }

  @Override
  public CompletionStage<Done> copy(
      String from,
      String to,
      String group,
      long count,
      Map<String, String> producer,
      Runnable onRecord) {
    return Consumer.committableSource(consumer(group), Subscriptions.topics(from))
        .take(count)
        .map(message -> {
          onRecord.run();
          return ProducerMessage.<byte[], byte[], Committable>single(
              new ProducerRecord<byte[], byte[]>(
                  to, message.record().key(), message.record().value()),
              message.committableOffset());
        })
        .runWith(
            Producer.committableSink(producer(producer), CommitterSettings.create(system)), system);
  }

  private ProducerSettings<byte[], byte[]> producer(Map<String, String> settings) {
    return ProducerSettings.create(system, new ByteArraySerializer(), new ByteArraySerializer())
        .withBootstrapServers(bootstrap)
        .withProperties(settings);
  }

  private ConsumerSettings<byte[], byte[]> consumer(String group) {
    return ConsumerSettings.create(system, new ByteArrayDeserializer(), new ByteArrayDeserializer())
        .withBootstrapServers(bootstrap)
        .withGroupId(group)
        .withProperty("auto.offset.reset", "earliest");
  }
}
