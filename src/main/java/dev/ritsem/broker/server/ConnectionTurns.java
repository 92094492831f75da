package dev.ritsem.broker.server;

import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.FairExecutor;
import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.broker.security.access.EnvelopeUser;
import dev.ritsem.wire.routing.PayerTag;
import dev.ritsem.wire.transport.ClientNetwork;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Books the time that one connection takes of its event loop, and lets its work wait for a turn
 * among {@link SlowClients}. Used on that loop.
 *
 * <p>The connections of all other nodes have one account, which must not wait because of one user.
 * So their requests are booked to the users for whom they are sent. Only an authorizer can tell a
 * node from a client that poses as one.
 */
final class ConnectionTurns {
  private static final String CLIENT_ID_PREFIX_OF_NODES = "broker-";

  private final SlowClients slow;
  private final SlowClients culprits;
  private final LongRounds.Round round;
  private final EventLoop loop;
  private final Consumer<String> close;

  /** Whether the newest request is from another node. */
  private boolean isOfNode;

  /** Of the newest request. */
  private String payer = "";

  /** The newest place in which a request waits. */
  private FairExecutor.@Nullable Place requestTurn;

  /** The place in which the oldest response waits to be made; null if it does not. */
  private FairExecutor.@Nullable Place responseTurn;

  /**
   * @param close ends the connection, with a reason
   */
  ConnectionTurns(ServerParts parts, EventLoop loop, Consumer<String> close) {
    this.slow = parts.slow();
    this.culprits = parts.rounds().culprits();
    this.round = parts.rounds().of(loop);
    this.loop = loop;
    this.close = close;
  }

  boolean isOfNode() {
    return isOfNode;
  }

  /** Whether the next frame has to wait. The user of a node's frame is not known yet. */
  boolean delaysFrameOf(String account) {
    return !isOfNode && culprits.contain(loop, account);
  }

  /** Decodes and handles a frame now. */
  void takeFrame(String account, Runnable work) {
    payer = account;
    round.run(() -> payer, work);
  }

  void takeFrameInTurn(String account, ClientNetwork network, Runnable work) {
    requestTurn = runInTurn(round.place(account, network), () -> takeFrame(account, work));
  }

  /**
   * Finds out who pays for the newest request: {@link MemoryBudget#NODE} for a node's own.
   *
   * @param mayAuthorize whether the client has logged in, and the authorizer is ready
   */
  String identify(RequestContext context, ApiMessage request, boolean mayAuthorize) {
    String clientId = context.clientId();
    isOfNode =
        mayAuthorize
            && clientId != null
            && clientId.startsWith(CLIENT_ID_PREFIX_OF_NODES)
            && context.access().isControlled()
            && context.access().allowsQuietlyOnCluster(AclOperation.CLUSTER_ACTION);
    payer =
        isOfNode
            ? PayerTag.in(request).orElseGet(() -> userOf(request))
            : context.connection().account();
    return payer;
  }

  private static String userOf(ApiMessage request) {
    try {
      EnvelopeUser user =
          request instanceof EnvelopeRequestData envelope ? EnvelopeUser.namedIn(envelope) : null;
      return user == null ? MemoryBudget.NODE : user.account();
    } catch (WireException refusedByTheHandler) {
      return MemoryBudget.NODE;
    }
  }

  /** Runs a task in the turn of the newest request; false if that need not wait. */
  boolean delay(PendingRequest newest, Runnable task) {
    if (!mayWait(newest)) {
      return false;
    }
    // Records take turns in their handler, where they outlive the connection, as acks=0 needs.
    if (newest.api() != ApiKeys.PRODUCE && slow.contain(newest.payer())) {
      requestTurn = runInTurn(slow, newest.payer(), () -> round.run(newest::payer, task));
    } else if (isOfNode && culprits.contain(loop, newest.payer())) {
      requestTurn = runInTurn(culprits, newest.payer(), () -> round.run(newest::payer, task));
    } else {
      return false;
    }
    return true;
  }

  /** A node gives each user a connection of its own only for these APIs. */
  private boolean mayWait(PendingRequest request) {
    return !isOfNode
        || (!request.payer().equals(MemoryBudget.NODE)
            && PayerTag.APIS_WITH_TURNS.contains(request.api()));
  }

  /** The handler of a request has returned. */
  void handled(PendingRequest request, long sinceNanos) {
    slow.worked(request.payer(), sinceNanos);
  }

  /**
   * One reply can release a hundred responses that are slow to make, on each connection.
   *
   * @param inTurn gets the oldest request later, if its response begins to wait now
   */
  boolean mayLeave(PendingRequest oldest, Consumer<PendingRequest> inTurn) {
    if (responseTurn == null
        && oldest.isMadeLate()
        && mayWait(oldest)
        && culprits.contain(loop, oldest.payer())) {
      responseTurn =
          runInTurn(
              culprits,
              oldest.payer(),
              () -> {
                responseTurn = null;
                inTurn.accept(oldest);
              });
    }
    return responseTurn == null;
  }

  /** Makes and sends a response now. */
  void respond(PendingRequest answered, Runnable work) {
    round.run(answered::payer, work);
  }

  private FairExecutor.Place runInTurn(SlowClients among, String account, Runnable work) {
    return runInTurn(among.place(loop, account), work);
  }

  private FairExecutor.Place runInTurn(FairExecutor.Place place, Runnable work) {
    Callbacks.onComplete(
        CompletableFuture.runAsync(work, place),
        (done, fault) -> {
          if (fault != null) {
            HeapExhaustion.report(CompletionCause.of(fault));
            close.accept("the connection failed: " + CompletionCause.of(fault));
          }
        });
    return place;
  }

  /** The connection is closed. */
  void leave() {
    if (requestTurn != null) {
      var _ = requestTurn.leave();
    }
    if (responseTurn != null) {
      var _ = responseTurn.leave();
    }
  }
}
