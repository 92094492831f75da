package dev.ritsem.broker.server.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.broker.security.access.AllowedOperations;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.security.access.SomeRequest;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestServices;
import dev.ritsem.broker.server.handler.HandlerCalls;
import dev.ritsem.broker.server.handler.HandlerCalls.SomeConnection;
import dev.ritsem.testing.CollidingNames;
import dev.ritsem.testing.ManualClock;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.routing.BrokerClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests that a broker sends for one of its users, here and at another broker. */
class UserBrokersTest {
  private static final BrokerId HERE = new BrokerId(1);
  private static final BrokerId THERE = new BrokerId(2);

  private static final DeleteGroupsRequestData DELETE_GROUP =
      new DeleteGroupsRequestData().setGroupsNames(List.of("billing"));

  private static final CreateAclsRequestData CREATE_ACLS =
      new CreateAclsRequestData().setCreations(List.of());

  private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
  private final List<RequestContext> seen = new ArrayList<>();
  private final List<BrokerId> asked = new ArrayList<>();

  /** What the broker that sends the request may do, and its user. */
  private AllowedOperations permissions =
      new AllowedOperations("CLUSTER_ACTION kafka-cluster", "DELETE billing");

  private final UserBrokers ofAda =
      new UserBrokers(
          (broker, api, request, version) -> {
            asked.add(broker);
            return CompletableFuture.completedFuture(answer(broker, (EnvelopeRequestData) request));
          },
          HERE,
          new RequestAccess(new SomeRequest("ada"), null),
          "console");

  @AfterEach
  void stop() {
    loop.shutdownNow();
  }

  private ApiMessage answer(BrokerId broker, EnvelopeRequestData request) {
    RequestServices services = RequestServices.NONE.with(permissions);
    Connection sender =
        broker.equals(HERE)
            ? new InProcessConnection("PLAINTEXT", loop)
            : new SomeConnection("PLAINTEXT", null, services);
    RequestHandler<DeleteGroupsRequestData> groups =
        (body, context, reply) -> {
          seen.add(context);
          context.access().require(AclOperation.DELETE, ResourceType.GROUP, "billing");
          reply.send(new DeleteGroupsResponseData().setThrottleTimeMs(7));
        };
    RequestHandler<CreateAclsRequestData> acls =
        (body, context, reply) -> reply.send(new CreateAclsResponseData());
    return HandlerCalls.respond(
        new EnvelopeHandler(
            new RequestDispatcher(
                Map.of(ApiKeys.DELETE_GROUPS, groups, ApiKeys.CREATE_ACLS, acls), services),
            services,
            new ManualClock(0)),
        0,
        request,
        sender);
  }

  private static ApiMessage join(CompletionStage<ApiMessage> response) {
    try {
      return response.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw (RuntimeException) CompletionCause.of(e);
    }
  }

  @Test
  void aBrokerAnswersTheUserOfAnother() {
    DeleteGroupsResponseData response =
        (DeleteGroupsResponseData) join(ofAda.send(THERE, ApiKeys.DELETE_GROUPS, DELETE_GROUP));

    assertThat(response.throttleTimeMs()).isEqualTo(7);
    assertThat(asked).containsExactly(THERE);
    assertThat(seen.get(0).access().client()).isEqualTo("User:ada (console, 127.0.0.1)");
  }

  @Test
  void thePermissionsAreThoseOfTheUserAlsoInTheSameProcess() {
    permissions = new AllowedOperations("CLUSTER_ACTION kafka-cluster");

    for (BrokerId broker : List.of(HERE, THERE)) {
      DeleteGroupsResponseData response =
          (DeleteGroupsResponseData) join(ofAda.send(broker, ApiKeys.DELETE_GROUPS, DELETE_GROUP));
      assertThat(response.results().find("billing").errorCode())
          .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED.code());
    }
  }

  @Test
  void onlyBrokersMaySendRequestsForOthers() {
    permissions = new AllowedOperations("DELETE billing");

    assertThatThrownBy(() -> join(ofAda.send(THERE, ApiKeys.DELETE_GROUPS, DELETE_GROUP)))
        .isInstanceOf(ClusterAuthorizationException.class);
    assertThat(seen).isEmpty();
  }

  @Test
  void whatEveryBrokerAnswersIsNotPassedOn() {
    assertThat(join(ofAda.send(THERE, ApiKeys.CREATE_ACLS, CREATE_ACLS)))
        .isInstanceOf(CreateAclsResponseData.class);
    assertThat(asked).containsExactly(HERE);

    UserBrokers ofEve = new UserBrokers(ofAda.brokers(), THERE, ofAda.user(), "console");
    assertThatThrownBy(() -> join(ofEve.send(THERE, ApiKeys.CREATE_ACLS, CREATE_ACLS)))
        .as("another broker cannot ask for it")
        .isInstanceOf(InvalidRequestException.class);
  }

  @Test
  void aResponseThatWouldTakeLongToReadIsRefused() {
    assertThatThrownBy(() -> metadataOf(2_100, i -> CollidingNames.of(i, 32)))
        .isInstanceOf(PolicyViolationException.class)
        .hasMessageContaining("2100 names");
  }

  @Test
  void aResponseWithManyNumberedTopicsIsRead() {
    MetadataResponseData response = metadataOf(20_000, i -> "topic-" + i);

    assertThat(response.topics()).hasSize(20_000);
    assertThat(response.unknownTaggedFields()).hasSize(1);
  }

  private MetadataResponseData metadataOf(int count, IntFunction<String> names) {
    var topics = new MetadataResponseData.MetadataResponseTopicCollection(count + 1);
    for (int i = 0; i < count; i++) {
      topics.add(new MetadataResponseData.MetadataResponseTopic().setName(names.apply(i)));
    }
    MetadataResponseData body = new MetadataResponseData().setTopics(topics);
    body.unknownTaggedFields().add(new RawTaggedField(10_000, new byte[1]));
    BrokerClient node =
        (broker, api, request, version) ->
            CompletableFuture.completedFuture(
                new EnvelopeResponseData()
                    .setResponseData(
                        RequestUtils.serialize(
                            new ResponseHeaderData(),
                            (short) 1,
                            body,
                            ApiKeys.METADATA.latestVersion(false))));
    return (MetadataResponseData)
        join(
            new UserBrokers(node, HERE, ofAda.user(), "http")
                .send(HERE, ApiKeys.METADATA, new MetadataRequestData()));
  }

  @Test
  void anEnvelopeWithoutAUserIsRefused() {
    EnvelopeResponseData response =
        (EnvelopeResponseData)
            answer(
                HERE,
                new EnvelopeRequestData()
                    .setRequestData(ByteBuffer.allocate(8))
                    .setClientHostAddress(new byte[0]));
    assertThat(response.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
  }

  @Test
  void theObjectsOfTheInnerRequestAreChargedAndLimited() {
    assertThat(forward(1_000).held().get()).isGreaterThan(100_000);

    int tooMany = (int) Math.min(1_000_000, Runtime.getRuntime().maxMemory() / 8 / 300);
    assumeThat(tooMany).as("the heap is small enough for this test").isLessThan(1_000_000);
    assertThat(((EnvelopeResponseData) forward(tooMany).sent().join()).errorCode())
        .isEqualTo(Errors.MESSAGE_TOO_LARGE.code());
  }

  private HandlerCalls.FutureReply forward(int groups) {
    RequestHandler<DeleteGroupsRequestData> handler =
        (body, context, reply) -> reply.send(new DeleteGroupsResponseData());
    ByteBuffer inner =
        RequestEncoder.encode(
            ApiKeys.DELETE_GROUPS,
            (short) 2,
            0,
            null,
            new DeleteGroupsRequestData().setGroupsNames(Collections.nCopies(groups, "")));
    return HandlerCalls.start(
        new EnvelopeHandler(
            new RequestDispatcher(Map.of(ApiKeys.DELETE_GROUPS, handler), RequestServices.NONE),
            RequestServices.NONE,
            new ManualClock(0)),
        0,
        ofAda.user().addTo(new EnvelopeRequestData().setRequestData(inner.position(4).slice())),
        new SomeConnection("PLAINTEXT", null));
  }
}
