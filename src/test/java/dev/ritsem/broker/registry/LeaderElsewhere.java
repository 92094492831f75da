package dev.ritsem.broker.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.concurrent.IdleThreads;
import dev.ritsem.base.limit.AttemptThreads;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.CoordinatorTopic;
import dev.ritsem.broker.metadata.broker.BrokerEvent;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicEvent;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** A node whose registry asks the leader of the topic, which answers as a test says. */
final class LeaderElsewhere {
  private static final BrokerId LEADER = new BrokerId(2);

  private ImagePublisher images = new ImagePublisher();
  final ManualClock clock = new ManualClock(0);

  final MemoryBudget memory = new MemoryBudget(20_000_000);

  /** What the leader was asked. */
  final List<String> asked = new ArrayList<>();

  /** The payer that each question named. */
  final List<String> payers = new CopyOnWriteArrayList<>();

  /** How often the connection to the leader breaks. */
  int failures;

  /** What the leader answers, by the number of the question. */
  IntFunction<String> reply = number -> "answer " + number;

  /** The responses for which a test makes the leader wait; null if it does not. */
  @Nullable List<CompletableFuture<ApiMessage>> held;

  private ClusterImage image = ClusterImage.EMPTY;

  /** The registry of the node. */
  NodeRegistry registry() {
    return registry(new NoStates());
  }

  /** The same with states, for calls that other nodes pass on. */
  NodeRegistry registry(NoStates states) {
    return registry(states, AttemptThreads.start("registry-test", clock));
  }

  NodeRegistry registry(NoStates states, AttemptThreads threads) {
    Controller none =
        new Controller() {
          @Override
          public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
            throw new AssertionError("nothing is requested");
          }
        };
    BrokerClient brokers =
        (broker, api, request, version) -> {
          assertThat(broker).isEqualTo(LEADER);
          asked.add(RegistryEnvelope.call((EnvelopeRequestData) request).operation());
          payers.add(PayerTag.in(request).orElse(""));
          if (held != null) {
            held.add(new CompletableFuture<>());
            return held.getLast();
          }
          return failures-- > 0
              ? CompletableFuture.failedFuture(new DisconnectException("it has gone"))
              : CompletableFuture.completedFuture(
                  RegistryReply.text(reply.apply(asked.size())).toEnvelope());
        };
    return new NodeRegistry(
        new NodeRegistry.Parts(
            new BrokerId(1),
            states,
            new CoordinatorLocator(
                new CoordinatorTopic(NodeRegistry.TOPIC, 1, 1, Map.of()), images, none, clock),
            images,
            brokers,
            clock,
            Timers.of(IdleThreads.scheduled("registry-test", 1)),
            memory,
            1_000_000),
        threads);
  }

  LeaderElsewhere() {
    publish(
        new BrokerEvent.BrokerRegistered(
            new BrokerRegistration(LEADER, new UUID(0, 2), 2, List.of(), null, false)));
    publish(
        new TopicEvent.TopicCreated(
            new TopicImage(
                NodeRegistry.TOPIC,
                new TopicId(1, 2),
                List.of(PartitionRegistration.initial(List.of(LEADER), List.of(LEADER))),
                Map.of())));
  }

  private void publish(MetadataEvent event) {
    image = image.apply(event);
    images.publish(image);
  }

  /** No schema was ever registered, so the node answers reads by itself. */
  void withoutTopic() {
    images = new ImagePublisher();
  }

  /** There is no leader any more. */
  void fence() {
    publish(new BrokerEvent.BrokerFenced(LEADER, 2));
  }
}
