package dev.ritsem.node.internal.assembly;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.server.Connection;
import dev.ritsem.broker.server.InProcessConnection;
import dev.ritsem.broker.server.LocalUserCall;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestDispatcher;
import dev.ritsem.broker.server.RequestPayer;
import dev.ritsem.broker.server.ResponseTurns;
import dev.ritsem.client.internal.transport.LocalBroker;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.transport.BrokerAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the clients in the node's own JVM, through the same dispatcher as those of sockets. All
 * requests of one client run on one event loop, in their order, except that envelopes for users
 * wait for {@linkplain EnvelopeTurns turns}.
 */
public final class NodeLocalBroker implements LocalBroker {
  private static final Logger logger = LoggerFactory.getLogger(NodeLocalBroker.class);

  /** Changes of share state need no connection of their own, but wait for their user's turn. */
  private static final Set<ApiKeys> SHARE_STATE_OF_USER =
      Set.of(ApiKeys.WRITE_SHARE_GROUP_STATE, ApiKeys.INITIALIZE_SHARE_GROUP_STATE);

  /** These are served as the node's own. Their user pays only for those that have expired. */
  private static final Set<ApiKeys> SHARE_STATE_OF_NODE =
      Set.of(
          ApiKeys.READ_SHARE_GROUP_STATE,
          ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY,
          ApiKeys.DELETE_SHARE_GROUP_STATE);

  private final BrokerAddress address;
  private final RequestDispatcher dispatcher;
  private final List<InProcessConnection> connections;
  private final MemoryBudget memory;
  private final EnvelopeTurns envelopes;

  /**
   * The node's own listings and descriptions are calls too, so that they leave their queue when
   * they expire. Their readers limit their size, so they take nothing from the users' budget.
   */
  private final SharedBudget<String> ownReadings = MemoryBudget.unlimited().transients();

  /**
   * @param listenerName clients get the endpoints of this listener
   */
  NodeLocalBroker(
      BrokerAddress address,
      String listenerName,
      RequestDispatcher dispatcher,
      List<? extends ScheduledExecutorService> loops,
      MemoryBudget memory,
      Clock clock) {
    this.envelopes = new EnvelopeTurns(memory.transients(), clock);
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
    String payer = payerOf(api, request).orElse(null);
    if (payer == null && !ResponseTurns.applyTo(api)) {
      return LocalBroker.super.dispatchOwn(api, version, clientId, request, reply);
    }
    LocalUserCall call =
        new LocalUserCall(
            connectionOf(clientId),
            payer == null || SHARE_STATE_OF_NODE.contains(api)
                ? InProcessConnection.ACCOUNT
                : payer,
            request,
            new LocalReply(api, reply),
            payer == null
                ? ownReadings.pin(InProcessConnection.ACCOUNT, 0)
                : memory.transients().pin(payer, 0));
    if (api != ApiKeys.ENVELOPE) {
      run(call, api, version, clientId, request, call);
      return () -> abandon(call, api);
    }
    RequestContext context = new RequestContext(call, api, version, 0, clientId, false);
    BooleanSupplier drop = envelopes.add(call, () -> dispatcher.dispatch(context, request, call));
    return () -> {
      if (!drop.getAsBoolean()) {
        abandon(call, api);
      }
    };
  }

  private static Optional<String> payerOf(ApiKeys api, ApiMessage request) {
    return SHARE_STATE_OF_USER.contains(api) || SHARE_STATE_OF_NODE.contains(api)
        ? PayerTag.in(request)
        : RequestPayer.of(api, request);
  }

  private static void abandon(LocalUserCall call, ApiKeys api) {
    try {
      call.eventLoop().execute(call::abandon);
    } catch (RejectedExecutionException stopped) {
      logger.debug("A {} request has ended with the node", api.name);
    }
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
