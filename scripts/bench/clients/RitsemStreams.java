import akka.Done;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import ch.qos.logback.classic.Level;
import dev.ritsem.bench.StreamsBench;
import dev.ritsem.bench.StreamsClient;
import dev.ritsem.client.CommitterSettings;
import dev.ritsem.client.Connector;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.node.RitsemNode;
import dev.ritsem.tool.cli.output.LogOutput;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Streams of Ritsem with their default settings, for {@code scripts/bench/streams}: over TCP, or
 * in-process to a node that this program runs at BOOTSTRAP with its data in NODE_DATA, if that is
 * given. Compiled at run time against Ritsem's jars.
 */
final class RitsemStreams implements StreamsClient {
  private final ActorSystem system = ActorSystem.create("streams");
  private final String bootstrap = System.getenv("BOOTSTRAP");

  /** The way to the node, unless it is TCP. */
  private final Optional<Connector> inProcess;

  private RitsemStreams(Optional<Connector> inProcess) {
    this.inProcess = inProcess;
  }

  public static void main(String[] arguments) throws Exception {
    LogOutput.toConsole(Level.WARN);
    String data = System.getenv("NODE_DATA");
    if (data.isEmpty()) {
      StreamsBench.run(new RitsemStreams(Optional.empty()), arguments);
      return;
    }
    RitsemNode node =
        RitsemNode.start(
                Map.of(
                    "listeners",
                    "PLAINTEXT://" + System.getenv("BOOTSTRAP"),
                    "log.dirs",
                    data,
                    "group.initial.rebalance.delay.ms",
                    "0"))
            .toCompletableFuture()
            .get();
    StreamsBench.run(new RitsemStreams(Optional.of(node.inProcess())), arguments);
  }

  @Override
  public ActorSystem system() {
    return system;
  }

  @Override
  public Sink<ProducerRecord<byte[], byte[]>, CompletionStage<Done>> sink(
      Map<String, String> settings) {
    return Producer.sink(producer(settings));
  }

  @Override
  public Source<ConsumerRecord<byte[], byte[]>, ?> source(Set<TopicPartition> partitions) {
    return Consumer.plainSource(consumer(), Subscriptions.assignment(partitions));
  }

  @Override
  public CompletionStage<Done> copy(
      String from,
      String to,
      String group,
      long count,
      Map<String, String> producer,
      Runnable onRecord) {
    return Consumer.committableSource(consumer().withGroupId(group), Subscriptions.topics(from))
        .take(count)
        .map(message -> {
          onRecord.run();
          return ProducerEnvelope.single(
              new ProducerRecord<byte[], byte[]>(
                  to, message.record().key(), message.record().value()),
              message.committableOffset());
        })
        .runWith(Producer.committableSink(producer(producer), CommitterSettings.create()), system);
  }

  private ProducerSettings<byte[], byte[]> producer(Map<String, String> settings) {
    ProducerSettings<byte[], byte[]> producer =
        ProducerSettings.create(new ByteArraySerializer(), new ByteArraySerializer())
            .withBootstrapServers(bootstrap);
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      producer = producer.withProperty(setting.getKey(), setting.getValue());
    }
    return inProcess.map(producer::withConnector).orElse(producer);
  }

  private ConsumerSettings<byte[], byte[]> consumer() {
    ConsumerSettings<byte[], byte[]> consumer =
        ConsumerSettings.create(new ByteArrayDeserializer(), new ByteArrayDeserializer())
            .withBootstrapServers(bootstrap)
            .withAutoOffsetReset("earliest");
    return inProcess.map(consumer::withConnector).orElse(consumer);
  }
}
