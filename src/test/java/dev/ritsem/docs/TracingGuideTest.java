package dev.ritsem.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ritsem.client.Consumer;
import dev.ritsem.client.ConsumerMessage.CommittableMessage;
import dev.ritsem.client.ConsumerSettings;
import dev.ritsem.client.Control;
import dev.ritsem.client.DeadLetters;
import dev.ritsem.client.DrainingControl;
import dev.ritsem.client.Producer;
import dev.ritsem.client.ProducerEnvelope;
import dev.ritsem.client.ProducerMessage;
import dev.ritsem.client.ProducerSettings;
import dev.ritsem.client.RejectionPolicy;
import dev.ritsem.client.SendProducer;
import dev.ritsem.client.ShareMessage;
import dev.ritsem.client.Subscriptions;
import dev.ritsem.client.Transactional;
import dev.ritsem.testkit.BootstrapServers;
import dev.ritsem.testkit.RitsemTest;
import dev.ritsem.testkit.TestTopic;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The behavior that docs/guides/develop/tracing.md describes. */
@RitsemTest
@Timeout(120)
class TracingGuideTest {
  private static final String PARENT = "traceparent:00-" + "a".repeat(32) + "-00f067aa0ba902b7-01";
  private static final String OTHER = "traceparent:00-" + "b".repeat(32) + "-00f067aa0ba902b7-01";
  private static final String STATE = "tracestate:shop=1";
  private static final List<List<String>> INPUTS =
      List.of(
          List.of(OTHER, PARENT, STATE),
          List.of(),
          List.of(STATE),
          List.of(OTHER, STATE + "1".repeat(512)));
  private static final List<List<String>> OUTPUTS =
      List.of(List.of(PARENT, STATE), List.of(), List.of(), List.of(OTHER));

  private ActorSystem<Void> system;
  private String input;
  private String output;
  private ProducerSettings<String, String> producer;
  private ConsumerSettings<String, String> consumer;

  @BeforeEach
  void produceInputs(
      ActorSystem<Void> system,
      @BootstrapServers String servers,
      @TestTopic String input,
      @TestTopic String output) {
    this.system = system;
    this.input = input;
    this.output = output;
    producer =
        ProducerSettings.create(new StringSerializer(), new StringSerializer())
            .withBootstrapServers(servers);
    consumer =
        ConsumerSettings.create(new StringDeserializer(), new StringDeserializer())
            .withBootstrapServers(servers)
            .withAutoOffsetReset("earliest");
    join(
        Source.from(INPUTS)
            .map(headers -> record(input, headers))
            .runWith(Producer.sink(producer), system));
  }

  @Test
  void transactions() {
    DrainingControl<Done> control =
        Transactional.source(consumer.withGroupId("billing"), Subscriptions.topics(input))
            .map(message ->
                ProducerEnvelope.single(
                    new ProducerRecord<>(output, message.record().key(), "billed"),
                    message.committableOffset()))
            .toMat(Transactional.sink(producer, "billing-1"), DrainingControl::create)
            .run(system);

    assertThat(outputs()).isEqualTo(OUTPUTS);
    join(control.drainAndShutdown(system.executionContext()));
  }

  @Test
  void partsOfAnOffset() {
    send(
        messages().map(message -> message.committableOffset().parts(2).get(0)),
        record(output, List.of()));
    assertThat(outputs()).isEqualTo(OUTPUTS);
  }

  @Test
  void deadLettersOfRejectedRecords() {
    producer = producer.withRejectionPolicy(rejected -> new RejectionPolicy.ToTopic(output));
    send(messages(), new ProducerRecord<>(input, "x".repeat(2_000_000)));
    assertThat(outputs()).isEqualTo(OUTPUTS);
  }

  @Test
  void deadLettersOfConsumedRecords() {
    var consumed = join(records(input).runWith(Sink.head(), system));
    var letter = DeadLetters.of(output, consumed, null, null, new IllegalStateException());
    assertThat(traceHeaders(letter.headers())).isEqualTo(INPUTS.get(0));
  }

  @Test
  void shareAcknowledgments(@BootstrapServers String servers) throws Exception {
    try (var admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      var earliest =
          new AlterConfigOp(
              new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(new ConfigResource(ConfigResource.Type.GROUP, input), List.of(earliest)))
          .all()
          .get();
    }
    send(
        Consumer.shareSource(consumer.withGroupId(input), Subscriptions.topics(input))
            .map(ShareMessage::accept),
        record(output, List.of()));
    assertThat(outputs()).isEqualTo(OUTPUTS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sendProducer(boolean enabled) {
    try (var sender =
        SendProducer.create(
            producer.withProperty(
                "ritsem.client.trace.propagation.enable", String.valueOf(enabled)),
            system)) {
      join(
          records(input)
              .mapAsync(
                  1,
                  consumed ->
                      sender.sendEnvelope(
                          ProducerEnvelope.single(record(output, List.of()), consumed)))
              .run(system));
    }
    assertThat(outputs())
        .isEqualTo(enabled ? OUTPUTS : Collections.nCopies(INPUTS.size(), List.of()));
  }

  @Test
  void theSpanOfTheApplicationTakesPrecedence() {
    send(records(input), record(output, List.of(OTHER)));
    assertThat(outputs()).allMatch(List.of(OTHER)::equals);
  }

  @Test
  void disabled() {
    producer = producer.withProperty("ritsem.client.trace.propagation.enable", "false");
    send(records(input), record(output, List.of()));
    assertThat(outputs()).allMatch(List::isEmpty);
  }

  /** Reuses one record object, which must not keep the context of an earlier input. */
  private <P> void send(Source<P, Control> passThroughs, ProducerRecord<String, String> record) {
    var running =
        passThroughs
            .take(INPUTS.size())
            .map(value -> ProducerMessage.of(record, value))
            .via(Producer.flow(producer))
            .toMat(Sink.ignore(), Keep.both())
            .run(system);
    join(running.second());
    join(running.first().shutdown());
  }

  private Source<CommittableMessage<String, String>, Control> messages() {
    return Consumer.committableSource(consumer.withGroupId(input), Subscriptions.topics(input));
  }

  private Source<ConsumerRecord<String, String>, Control> records(String topic) {
    return Consumer.plainSource(consumer, Subscriptions.topics(topic)).take(INPUTS.size());
  }

  private List<List<String>> outputs() {
    return join(
        records(output).map(record -> traceHeaders(record.headers())).runWith(Sink.seq(), system));
  }

  private static List<String> traceHeaders(Headers headers) {
    return Arrays.stream(headers.toArray())
        .filter(header -> header.key().startsWith("trace"))
        .map(header -> header.key() + ":" + new String(header.value(), UTF_8))
        .toList();
  }

  private static ProducerRecord<String, String> record(String topic, List<String> headers) {
    ProducerRecord<String, String> record = new ProducerRecord<>(topic, "value");
    for (String header : headers) {
      String[] parts = header.split(":", 2);
      record.headers().add(parts[0], parts[1].getBytes(UTF_8));
    }
    return record;
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }
}
