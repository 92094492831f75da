package dev.ritsem.node.internal.assembly;

import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.LocalUserCall;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestPayer;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.DisconnectException;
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
  private final List<InProcessConnection> connections;
  private final MemoryBudget memory;
  private final Map<ScheduledExecutorService, FairExecutor> envelopeTurns =
      new ConcurrentHashMap<>();

  /**
   * @param listenerName clients get the endpoints of this listener
   */
  NodeLocalBroker(
      BrokerAddress address,
      String listenerName,
      RequestDispatcher dispatcher,
      List<? extends ScheduledExecutorService> loops,
      MemoryBudget memory) {
    this.memory = memory;
    this.address = address;
    this.dispatcher = dispatcher;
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
    run(connectionOf(clientId), api, version, clientId, request, new LocalReply(api, reply));
  }

  @Override
  public Runnable dispatchOwn(
      ApiKeys api, short version, String clientId, ApiMessage request, Consumer<ApiMessage> reply) {
    String payer = RequestPayer.of(api, request).orElse(null);
    if (payer == null) {
      return LocalBroker.super.dispatchOwn(api, version, clientId, request, reply);
    }
    LocalUserCall call =
        new LocalUserCall(
            connectionOf(clientId),
            payer,
            request,
            new LocalReply(api, reply),
            memory.transients());
    if (api == ApiKeys.ENVELOPE) {
      runInTurn(call, version, clientId, request);
    } else {
      run(call, api, version, clientId, request, call);
    }
    return () -> {
      try {
        call.eventLoop().execute(call::abandon);
      } catch (RejectedExecutionException stopped) {
        logger.debug("A {} request has ended with the node", api.name);
      }
    };
  }

  /**
   * An envelope can contain any request, and its sender may have ended by now. So it is charged
   * while it waits, and users take turns.
   */
  private void runInTurn(LocalUserCall call, short version, String clientId, ApiMessage request) {
    SharedBudget<String>.Claim waiting = memory.transients().tryPin(call.account(), call.bytes());
    if (waiting == null) {
      throw new DisconnectException("This node has no memory for more requests of this user");
    }
    RequestContext context =
        new RequestContext(call, ApiKeys.ENVELOPE, version, 0, clientId, false);
    envelopeTurns
        .computeIfAbsent(call.eventLoop(), loop -> FairExecutor.inOrder(loop, 1))
        .place(call.account())
        .execute(
            () -> {
              waiting.release();
              dispatcher.dispatch(context, request, call);
            });
  }

  private InProcessConnection connectionOf(String clientId) {
    return connections.get(Math.floorMod(clientId.hashCode(), connections.size()));
  }

  private void run(
      Connection from,
      ApiKeys api,
      short version,
      String clientId,
      ApiMessage request,
      Reply reply) {
    RequestContext context = new RequestContext(from, api, version, 0, clientId, false);
    from.eventLoop().execute(() -> dispatcher.dispatch(context, request, reply));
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
