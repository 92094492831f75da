package dev.ritsem.node.internal.cluster;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import akka.actor.PoisonPill;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.akkainternal.RemotingInternals;
import dev.ritsem.broker.server.HandshakeThreads;
import dev.ritsem.wire.transport.BoundedLog;
import dev.ritsem.wire.transport.HandshakeSize;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.slf4j.LoggerFactory;

/**
 * The connections to Akka's remoting whose other side has not shown a certificate yet. Akka accepts
 * any number of them, without a time limit. Here only the newest stay, and for a short time.
 * Thread-safe.
 */
final class UnfinishedHandshakes {
  /** Far more than the nodes of a cluster that connect at once. */
  static final int CONNECTIONS_MAX = 100;

  /** About what an ordinary one takes. */
  private static final int PLACE_BYTES = 131_072;

  /** Enough for the certificates of a node, so that those do not make it the first to be closed. */
  private static final int SEPARATE_CLAIMS = 3;

  private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(10);

  private static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  private final ActorSystem system;
  private final BoundedLog log;
  private final HandshakeThreads threads;
  private final SharedBudget<String> places = new SharedBudget<>(CONNECTIONS_MAX);

  UnfinishedHandshakes(ActorSystem system, Clock clock) {
    this.system = system;
    this.threads = new HandshakeThreads(THREADS, clock);
    this.log = new BoundedLog(LoggerFactory.getLogger(UnfinishedHandshakes.class), clock);
  }

  /**
   * A connection has been accepted. Called while Akka creates the actor that encrypts it: only
   * there it shows which connection an engine belongs to.
   *
   * @return the engine that Akka is to use
   */
  SSLEngine begin(SSLEngine server, boolean acceptsPlaintext) {
    Handshake handshake = new Handshake(server, acceptsPlaintext);
    handshake.takePlace();
    return handshake.engine;
  }

  private final class Handshake implements OptionalTlsEngine.Limits {
    private final ActorRef connection = RemotingInternals.actorUnderConstruction();
    private final Deque<SharedBudget<String>.Claim> taken = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean hasEnded = new AtomicBoolean();
    private final HandshakeThreads.Tasks tasks = threads.new Tasks();
    private final SSLEngine engine;
    private final Cancellable limit;

    /** Used by the connection's actor, like the next one. */
    private long receivedBytes;

    private int placesTaken;

    Handshake(SSLEngine server, boolean acceptsPlaintext) {
      this.engine = OptionalTlsEngine.accepting(server, acceptsPlaintext, this);
      this.limit =
          system
              .scheduler()
              .scheduleOnce(
                  HANDSHAKE_LIMIT, () -> end("the handshake timed out"), system.dispatcher());
    }

    @Override
    public void run(String address, Runnable task) {
      tasks.run(address, receivedBytes, task);
    }

    @Override
    public void received(int bytes) {
      receivedBytes += bytes;
      while (!hasEnded.get()
          && placesTaken <= HandshakeSize.unfinished(receivedBytes) / PLACE_BYTES
          && isUnfinished(engine)) {
        takePlace();
      }
    }

    /** The largest claim is lost first, and among equal ones the oldest. */
    void takePlace() {
      if (placesTaken++ < SEPARATE_CLAIMS) {
        taken.add(places.claim("unauthenticated", 1, () -> end("too many handshakes are pending")));
      } else {
        taken.getLast().add(1);
      }
      if (hasEnded.get()) {
        taken.forEach(SharedBudget.Claim::release);
      }
    }

    /** Gives the places back, and closes the connection unless the other side is known by now. */
    private void end(String reason) {
      if (hasEnded.getAndSet(true)) {
        return;
      }
      taken.forEach(SharedBudget.Claim::release);
      limit.cancel();
      if (tasks.closeIf(() -> isUnfinished(engine))) {
        log.info(
            "Closing a connection to the inter-node port: no certificate received, and " + reason);
        connection.tell(PoisonPill.getInstance(), ActorRef.noSender());
      }
    }
  }

  /** Whether an engine that has begun its handshake still waits for the other side. */
  static boolean isUnfinished(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING
        && !engine.isInboundDone()
        && !engine.isOutboundDone();
  }
}
