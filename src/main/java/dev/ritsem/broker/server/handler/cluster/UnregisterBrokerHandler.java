package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.broker.BrokerRequest.UnregisterBroker;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseSender;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Removes the registration of a broker that does not return (KIP-700). Its partitions keep its id
 * among their replicas: a new broker with this id takes them over. Version 0.
 */
public final class UnregisterBrokerHandler implements RequestHandler<UnregisterBrokerRequestData> {
  private final Controller controller;
  private final @Nullable BrokerId standaloneNode;

  /**
   * @param standaloneNode this node, unless it is part of a cluster. A cluster member that is
   *     unregistered registers again, but a standalone node would stay offline.
   */
  public UnregisterBrokerHandler(Controller controller, @Nullable BrokerId standaloneNode) {
    this.standaloneNode = standaloneNode;
    this.controller = controller;
  }

  @Override
  public void handle(UnregisterBrokerRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    int id = request.brokerId();
    if (id < 0) {
      reply.send(
          answer(
              new Refusal(
                  ErrorCode.BROKER_ID_NOT_REGISTERED,
                  "Broker ID %s is not currently registered".formatted(id))));
      return;
    }
    if (new BrokerId(id).equals(standaloneNode)) {
      reply.send(
          answer(
              new Refusal(
                  ErrorCode.INVALID_REQUEST,
                  "Broker %s cannot be unregistered, because it is the only node".formatted(id))));
      return;
    }
    ResponseSender.sendWhenDone(
        context.access().asClientOf(controller).ask(new UnregisterBroker(new BrokerId(id))),
        forgotten -> new UnregisterBrokerResponseData(),
        UnregisterBrokerHandler::answer,
        reply);
  }

  private static UnregisterBrokerResponseData answer(Refusal refusal) {
    return new UnregisterBrokerResponseData()
        .setErrorCode(refusal.code())
        .setErrorMessage(refusal.message());
  }
}
