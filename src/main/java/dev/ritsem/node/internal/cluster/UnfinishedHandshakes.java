package dev.ritsem.node.internal.cluster;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Cancellable;
import akka.actor.PoisonPill;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.akkainternal.RemotingInternals;
import dev.ritsem.wire.transport.BoundedLog;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import org.slf4j.LoggerFactory;

/**
 * The connections to Akka's remoting whose other side has not shown a certificate yet. Akka accepts
 * any number of them, without a time limit. Here only the newest stay, and for a short time.
 * Thread-safe.
 */
final class UnfinishedHandshakes {
  /**
   * Each of them takes more than 100 KB. Far more than the nodes of a cluster that connect at once.
   */
  static final int CONNECTIONS_MAX = 100;

  private static final Duration HANDSHAKE_LIMIT = Duration.ofSeconds(10);

  private final ActorSystem system;
  private final BoundedLog log;
  private final SharedBudget<String> places = new SharedBudget<>(CONNECTIONS_MAX);
  private final Map<SSLEngine, Handshake> byEngine = new ConcurrentHashMap<>();

  private record Handshake(SharedBudget<String>.Claim place, Cancellable limit) {
    void end() {
      place.release();
      limit.cancel();
    }
  }

  UnfinishedHandshakes(ActorSystem system, Clock clock) {
    this.system = system;
    this.log = new BoundedLog(LoggerFactory.getLogger(UnfinishedHandshakes.class), clock);
  }

  /**
   * A connection has been accepted. Called while Akka creates the actor that encrypts it: only
   * there it shows which connection an engine belongs to.
   */
  void begin(SSLEngine engine) {
    ActorRef connection = RemotingInternals.actorUnderConstruction();
    Cancellable limit =
        system
            .scheduler()
            .scheduleOnce(
                HANDSHAKE_LIMIT,
                () -> close(engine, connection, "the handshake timed out"),
                system.dispatcher());
    byEngine.put(
        engine,
        new Handshake(
            places.claim(
                "unauthenticated",
                1,
                () -> close(engine, connection, "too many handshakes are pending")),
            limit));
  }

  /** Takes back the place, and closes the connection unless the other side is known by now. */
  private void close(SSLEngine engine, ActorRef connection, String reason) {
    Handshake handshake = byEngine.remove(engine);
    if (handshake != null) {
      handshake.end();
    }
    if (isUnfinished(engine)) {
      log.info(
          "Closing a connection to the inter-node port: no certificate received, and " + reason);
      connection.tell(PoisonPill.getInstance(), ActorRef.noSender());
    }
  }

  /** Whether an engine that has begun its handshake still waits for the other side. */
  static boolean isUnfinished(SSLEngine engine) {
    return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING
        && !engine.isInboundDone()
        && !engine.isOutboundDone();
  }
}
