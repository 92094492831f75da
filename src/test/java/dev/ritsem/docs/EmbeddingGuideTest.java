package dev.ritsem.docs;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.ProducerResult;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SendProducer;
import dev.ritsem.node.HostedNode;
import dev.ritsem.node.RitsemNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The snippets of docs/guides/develop/embed-a-node.md. */
@Timeout(120)
class EmbeddingGuideTest {
  @TempDir Path data;

  @Test
  void aNodeWithItsOwnActorSystem() throws Exception {
    Map<String, String> settings =
        Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", data.toString());
    RitsemNode node = RitsemNode.start(settings).toCompletableFuture().get(60, TimeUnit.SECONDS);
    String servers = node.bootstrapServers();

    assertThat(servers).startsWith("127.0.0.1:");
    node.stop().toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @Test
  void aNodeInTheProgramsSystem() throws Exception {
    Map<String, String> settings =
        Map.of("listeners", "PLAINTEXT://127.0.0.1:0", "log.dirs", data.toString());
    HostedNode hosted = HostedNode.prepare(settings);
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "shop", hosted.setup(ConfigFactory.load()));
    RitsemNode node = hosted.start(system).toCompletableFuture().get(60, TimeUnit.SECONDS);

    SendProducer<String, String> producer =
        SendProducer.create(
            ProducerSettings.create(new StringSerializer(), new StringSerializer())
                .withConnector(node.inProcess()),
            system);
    ProducerResult<String, String, Done> first =
        producer
            .send(new ProducerRecord<>("orders", "first"))
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS);

    assertThat(first.offset()).isEqualTo(0);
    producer.closeAsync().toCompletableFuture().get(60, TimeUnit.SECONDS);
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    assertThat(node.stopped().toCompletableFuture()).isCompleted();
  }
}
