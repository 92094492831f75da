package dev.ritsem.broker.server.handler.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.broker.coordinator.group.record.StreamsTopology.InternalTopic;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.ClosableConnection;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.broker.server.handler.ScriptedAuthorizer;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.testing.RetainedHeap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The topics that brokers create for Kafka Streams applications. */
class InternalTopicCreationTest {
  private final CoreController controller = CoreController.ofBrokers(1);
  private final ManualClock clock = new ManualClock(1_700_000_000_000L);
  private final InternalTopicCreation creation = new InternalTopicCreation(controller, clock);
  private final RequestContext context = context(new SomeConnection("PLAINTEXT", null));

  private static RequestContext context(Connection connection) {
    return new RequestContext(
        connection, ApiKeys.STREAMS_GROUP_HEARTBEAT, (short) 1, 0, "client", false);
  }

  private static List<InternalTopic> topic(int replicas) {
    return List.of(new InternalTopic("app-changelog", 2, (short) replicas, new TreeMap<>()));
  }

  @Test
  void aFailureIsRememberedForSomeTimeAndThenTriedAgain() {
    assertThat(creation.create(topic(3), context)).as("the creation begins").isNull();
    assertThat(creation.create(topic(1), context))
        .as("the next heartbeat has the reason")
        .contains("app-changelog")
        .contains("INVALID_REPLICATION_FACTOR");
    assertThat(TopicsImage.of(controller.image()).find("app-changelog")).isNull();

    clock.advanceMs(10_001);
    assertThat(creation.create(topic(1), context)).isNull();
    assertThat(TopicsImage.of(controller.image()).find("app-changelog")).isNotNull();
  }

  @Test
  void aMemberWithoutThePermissionLearnsWhyTopicsAreMissing() {
    ScriptedAuthorizer.allow(permission -> permission.operation() != AclOperation.CREATE);
    RequestContext limited =
        context(
            new SomeConnection(
                "PLAINTEXT", null, RequestServices.NONE.with(new ScriptedAuthorizer())));

    assertThat(creation.create(topic(1), limited))
        .isEqualTo("Unauthorized to CREATE on topics app-changelog.");
    assertThat(TopicsImage.of(controller.image()).find("app-changelog")).isNull();
    assertThat(creation.create(topic(1), context)).as("another member has the permission").isNull();
    assertThat(TopicsImage.of(controller.image()).find("app-changelog")).isNotNull();
  }

  @Test
  void delayedDeliveryNeedsItsAclsHereToo() {
    ScriptedAuthorizer.allow(permission -> permission.operation() == AclOperation.CREATE);
    RequestContext limited =
        context(
            new SomeConnection(
                "PLAINTEXT", null, RequestServices.NONE.with(new ScriptedAuthorizer())));
    InternalTopic target =
        new InternalTopic(
            "pay", 1, (short) 1, new TreeMap<>(Map.of("ritsem.delayed.delivery.enable", "true")));

    assertThat(creation.create(List.of(target), limited))
        .contains("Read and Delete on pay.delayed");
    assertThat(TopicsImage.of(controller.image()).find("pay")).isNull();
  }

  @Test
  void theFailuresOfOneUserDoNotKeepAnotherFromCreatingTopics() {
    List<InternalTopic> impossible =
        IntStream.range(0, 10_000)
            .mapToObj(i -> new InternalTopic("t" + i, 1, (short) 3, new TreeMap<>()))
            .toList();
    creation.create(impossible, context);

    creation.create(topic(1), context(ClosableConnection.of("second")));

    assertThat(TopicsImage.of(controller.image()).find("app-changelog")).isNotNull();
  }

  /** They are charged to no account, and stay until the next creation. */
  @Test
  void theFailuresOfManyUsersTakeLittleMemory() {
    long before = RetainedHeap.of(creation);
    for (int user = 0; user < 200; user++) {
      String prefix = "t".repeat(230) + user + "-";
      creation.create(
          IntStream.range(0, 100)
              .mapToObj(i ->
                  new InternalTopic(
                      prefix + i, 1, (short) 1, new TreeMap<>(Map.of("\u20ac".repeat(600), "1"))))
              .toList(),
          context(ClosableConnection.of("user" + user)));
    }

    assertThat(RetainedHeap.of(creation) - before).isBetween(100_000L, 4_000_000L);
  }

  /** Each heartbeat repeats the reason, and a string of the protocol has at most 32,767 bytes. */
  @Test
  void theReasonNamesFewOfManyTopics() {
    List<InternalTopic> impossible =
        IntStream.range(0, 1_000)
            .mapToObj(i -> new InternalTopic("t".repeat(240) + i, 1, (short) 3, new TreeMap<>()))
            .toList();
    creation.create(impossible, context);
    assertThat(creation.create(impossible, context)).hasSizeLessThan(10_000);

    ScriptedAuthorizer.allow(permission -> permission.operation() != AclOperation.CREATE);
    RequestContext limited =
        context(
            new SomeConnection(
                "PLAINTEXT", null, RequestServices.NONE.with(new ScriptedAuthorizer())));
    assertThat(creation.create(impossible, limited)).hasSizeLessThan(10_000);
  }

  /** Otherwise members could take the places that the node needs to reserve producer IDs. */
  @Test
  void creationsCountAsRequestsOfTheMember() {
    List<String> accounts = new ArrayList<>();
    Controller watched =
        new Controller() {
          @Override
          public <R> CompletionStage<R> ask(ControllerRequest<R> request, Duration timeout) {
            throw new AssertionError("asked as the node");
          }

          @Override
          public Controller onBehalfOf(String client, String account) {
            accounts.add(account);
            return controller;
          }
        };

    new InternalTopicCreation(watched, clock)
        .create(topic(1), context(ClosableConnection.of("member")));

    assertThat(accounts).containsExactly("User:member");
  }

  @AfterEach
  void allowEverything() {
    ScriptedAuthorizer.allow(permission -> true);
  }
}
