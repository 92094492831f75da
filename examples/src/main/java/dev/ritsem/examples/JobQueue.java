package dev.ritsem.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.Done;
import akka.actor.typed.ActorSystem;
import dev.ritsem.client.Acknowledgement;
import dev.ritsem.client.Acknowledger;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.DrainingControl;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.ShareMessage;
import dev.ritsem.client.Subscriptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Works on the jobs of a topic, together with all other workers. A job that fails is repeated after
 * a pause; after the third attempt it goes to the dead-letter topic of the group.
 * docs/guides/develop/delayed-delivery.md creates the topics.
 */
public final class JobQueue {
  private static final int ATTEMPTS_MAX = 3;

  private final Function<String, CompletionStage<Done>> work;
  private final long pauseMs;

  /**
   * Workers.
   *
   * @param work does one job
   * @param pauseMs before the second attempt; the third one waits twice as long
   */
  public JobQueue(Function<String, CompletionStage<Done>> work, long pauseMs) {
    this.work = work;
    this.pauseMs = pauseMs;
  }

  /** Begins to work, on up to 16 jobs at a time. */
  public DrainingControl<Done> start(ActorSystem<?> system, String servers) {
    SendProducer<String, String> retries =
        SendProducer.create(
            ProducerSettings.create(new StringSerializer(), new StringSerializer())
                .withBootstrapServers(servers),
            system);
    DrainingControl<Done> control =
        Consumer.shareSource(
                ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
                    .withBootstrapServers(servers)
                    .withGroupId("workers"),
                Subscriptions.topics("jobs"))
            .mapAsyncUnordered(
                16,
                job ->
                    work.apply(job.record().value())
                        .thenApply(done -> job.accept())
                        .exceptionallyCompose(failure -> again(job, retries)))
            .toMat(Acknowledger.sink(), DrainingControl::create)
            .run(system);
    control.isShutdown().thenRun(retries::close);
    return control;
  }

  private CompletionStage<Acknowledgement> again(
      ShareMessage<String, String> job, SendProducer<String, String> retries) {
    Header header = job.record().headers().lastHeader("attempt");
    int attempt = header == null ? 1 : Integer.parseInt(new String(header.value(), UTF_8));
    if (attempt == ATTEMPTS_MAX) {
      return CompletableFuture.completedFuture(job.reject());
    }
    ProducerRecord<String, String> retry =
        new ProducerRecord<>("jobs.delayed", job.record().key(), job.record().value());
    retry.headers().add("attempt", String.valueOf(attempt + 1).getBytes(UTF_8));
    retry.headers().add("ritsem.deliver.after", String.valueOf(attempt * pauseMs).getBytes(UTF_8));
    return retries.send(retry).thenApply(sent -> job.accept());
  }
}
