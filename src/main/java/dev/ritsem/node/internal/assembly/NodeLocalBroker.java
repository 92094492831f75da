package dev.ritsem.node.internal.assembly;

import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the clients in the node's own JVM, through the same dispatcher as those of sockets. All
 * requests of one client run on one event loop, in their order.
 */
public final class NodeLocalBroker implements LocalBroker {
  private static final Logger logger = LoggerFactory.getLogger(NodeLocalBroker.class);

  private final BrokerAddress address;
  private final RequestDispatcher dispatcher;
  private final List<ScheduledExecutorService> loops;
  private final List<InProcessConnection> connections;

  /**
   * @param listenerName clients get the endpoints of this listener
   */
  NodeLocalBroker(
      BrokerAddress address,
      String listenerName,
      RequestDispatcher dispatcher,
      List<? extends ScheduledExecutorService> loops) {
    this.address = address;
    this.dispatcher = dispatcher;
    this.loops = List.copyOf(loops);
    this.connections =
        loops.stream().map(loop -> new InProcessConnection(listenerName, loop)).toList();
  }

  @Override
  public BrokerAddress address() {
    return address;
  }

  @Override
  public void dispatch(
      ApiKeys api, short version, String clientId, ApiMessage request, Consumer<ApiMessage> reply) {
    int index = Math.floorMod(clientId.hashCode(), loops.size());
    RequestContext context =
        new RequestContext(connections.get(index), api, version, 0, clientId, false);
    loops
        .get(index)
        .execute(() -> dispatcher.dispatch(context, request, new LocalReply(api, reply)));
  }

  private record LocalReply(ApiKeys api, Consumer<ApiMessage> reply) implements Reply {
    @Override
    public void send(ApiMessage response) {
      reply.accept(response);
    }

    @Override
    public String account() {
      return InProcessConnection.ACCOUNT;
    }

    @Override
    public void sendNothing() {
      reply.accept(new ProduceResponseData());
    }

    // There is no socket to close: the client's timeout ends the call.
    @Override
    public void closeConnection(String reason) {
      logger.warn("No response to a {} request from an in-process client: {}", api.name, reason);
    }
  }
}
