package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.coordinator.CoordinatorLocator;
import dev.ritsem.broker.coordinator.share.SharePartitionKey;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.RequestTask;
import dev.ritsem.broker.server.handler.ClientAddress;
import dev.ritsem.broker.server.handler.CoordinatorReply;
import dev.ritsem.broker.server.handler.GroupLimits;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseParts;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Handles FindCoordinator for groups, transactions and share partitions. Versions 0 to 6: from 1 on
 * for transactions, from 4 on for several keys (KIP-699), from 6 on for share partitions (KIP-932).
 *
 * <p>Creates the coordinators' topic on first use; the response waits for it.
 */
public final class FindCoordinatorHandler implements RequestHandler<FindCoordinatorRequestData> {
  private static final short FIRST_VERSION_WITH_MESSAGE = 1;
  private static final short FIRST_VERSION_WITH_KEYS = 4;
  private static final short FIRST_VERSION_WITH_SHARE_PARTITIONS = 6;
  private static final int NO_NODE = -1;

  private final Map<CoordinatorType, CoordinatorLocator> locators;
  private final Predicate<BrokerId> isSilent;

  /**
   * @param locators by coordinator type; other types are refused
   * @param isSilent brokers that no client should use at present
   */
  public FindCoordinatorHandler(
      Map<CoordinatorType, CoordinatorLocator> locators, Predicate<BrokerId> isSilent) {
    this.locators = Map.copyOf(locators);
    this.isSilent = isSilent;
  }

  @Override
  public void handle(FindCoordinatorRequestData request, RequestContext context, Reply reply) {
    short version = context.version();
    if (request.keyType() == CoordinatorType.SHARE.id()
        && version >= FIRST_VERSION_WITH_SHARE_PARTITIONS) {
      context.access().requireOnCluster(AclOperation.CLUSTER_ACTION);
    }
    ResourceType type = resourceType(request.keyType());
    List<String> keys =
        version < FIRST_VERSION_WITH_KEYS ? List.of(request.key()) : request.coordinatorKeys();
    ResponseParts<Coordinator> found =
        ResponseParts.of(
            keys.size(),
            all ->
                version < FIRST_VERSION_WITH_KEYS
                    ? answerForOne(all.get(0), version)
                    : new FindCoordinatorResponseData().setCoordinators(all),
            reply);
    for (int place = 0; place < keys.size(); place++) {
      CoordinatorReply<BrokerRegistration, Coordinator> answer =
          reply(found, place, keys.get(place), context);
      if (request.keyType() == CoordinatorType.SHARE.id()
          && (version < FIRST_VERSION_WITH_SHARE_PARTITIONS
              || !SharePartitionKey.isValid(keys.get(place)))) {
        answer.refuse(ErrorCode.INVALID_REQUEST, "Invalid share partition key.");
      } else if (place >= GroupLimits.GROUPS_MAX) {
        answer.refuse(ErrorCode.INVALID_REQUEST, "Too many keys in one request.");
      } else if (type != null
          && !context.access().allows(AclOperation.DESCRIBE, type, keys.get(place))) {
        WireException refusal = RequestAccess.refusal(AclOperation.DESCRIBE, type);
        answer.refuse(refusal.error(), refusal.getMessage());
      } else {
        RequestTask.onComplete(
            reply,
            locate(request.keyType(), keys.get(place)),
            (broker, failure) -> {
              if (broker == null) {
                Refusal refusal = Refusal.of(failure);
                answer.refuse(refusal.error(), refusal.message());
              } else if (isSilent.test(broker.id())) {
                answer.refuse(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "Broker %s is not responding.".formatted(broker.id()));
              } else {
                answer.send(broker);
              }
            });
      }
    }
  }

  /** What the keys name; null if that needs no permission of its own, or is unknown. */
  private static @Nullable ResourceType resourceType(byte keyType) {
    if (keyType == CoordinatorType.GROUP.id()) {
      return ResourceType.GROUP;
    }
    return keyType == CoordinatorType.TRANSACTION.id() ? ResourceType.TRANSACTIONAL_ID : null;
  }

  private CompletionStage<BrokerRegistration> locate(byte type, String key) {
    return locators.entrySet().stream()
        .filter(locator -> locator.getKey().id() == type)
        .findFirst()
        .map(locator -> locator.getValue().locate(key))
        .orElseGet(() -> refused(ErrorCode.INVALID_REQUEST, Errors.INVALID_REQUEST.message()));
  }

  private static CoordinatorReply<BrokerRegistration, Coordinator> reply(
      ResponseParts<Coordinator> found, int place, String key, RequestContext context) {
    return found.at(
        place,
        broker ->
            ClientAddress.of(broker, context.connection())
                .map(address -> answer(key, broker, address))
                .orElseGet(() -> unreachable(key)),
        refusal -> refused(key, refusal));
  }

  private static Coordinator answer(String key, BrokerRegistration broker, ClientAddress address) {
    return new Coordinator()
        .setKey(key)
        .setNodeId(broker.id().value())
        .setHost(address.host())
        .setPort(address.port());
  }

  private static Coordinator unreachable(String key) {
    return refused(
        key,
        new Refusal(
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            "The coordinator has no listener with the name that this client uses."));
  }

  private static Coordinator refused(String key, Refusal refusal) {
    return new Coordinator()
        .setKey(key)
        .setNodeId(NO_NODE)
        .setHost("")
        .setPort(NO_NODE)
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }

  private static CompletionStage<BrokerRegistration> refused(ErrorCode error, String message) {
    return CompletableFuture.failedFuture(new WireException(error, message));
  }

  private static FindCoordinatorResponseData answerForOne(Coordinator found, short version) {
    FindCoordinatorResponseData response =
        new FindCoordinatorResponseData()
            .setErrorCode(found.errorCode())
            .setNodeId(found.nodeId())
            .setHost(found.host())
            .setPort(found.port());
    return version < FIRST_VERSION_WITH_MESSAGE
        ? response
        : response.setErrorMessage(
            found.errorCode() == ErrorCode.NONE.code() ? "NONE" : found.errorMessage());
  }
}
