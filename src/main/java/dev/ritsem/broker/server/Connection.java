package dev.ritsem.broker.server;

import dev.ritsem.base.limit.ClientNames;
import dev.ritsem.broker.security.SaslExchange;
import dev.ritsem.broker.server.quota.ConnectionQuota;
import dev.ritsem.wire.transport.ClientNetwork;
import java.net.InetAddress;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * What a handler may know of the connection that a request came through: a socket, or a client in
 * the same JVM. The defaults are those of the latter: it has no address, stays open as long as the
 * node, and its responses have no order.
 */
public interface Connection {
  /** What a client calls its software (KIP-511); both are empty if it does not say. */
  record Software(String name, String version) {
    static final Software UNKNOWN = new Software("", "");

    public Software {
      name = ClientNames.kept(name);
      version = ClientNames.kept(version);
    }
  }

  /**
   * The listener's name, for example {@code PLAINTEXT}; decides which endpoints Metadata returns.
   */
  String listenerName();

  /**
   * The address by which the client reached this node, or null for a client in the same JVM; what
   * Metadata answers where no address is advertised.
   */
  default @Nullable InetAddress localAddress() {
    return null;
  }

  /** Where the client is, or null for a client in the same JVM. */
  default @Nullable InetAddress remoteAddress() {
    return null;
  }

  /** The client's port, or 0 for a client in the same JVM. */
  default int remotePort() {
    return 0;
  }

  /**
   * The name of the client's software (KIP-511), for example {@code apache-kafka-java}; empty if it
   * did not send one. On the event loop.
   */
  default String softwareName() {
    return software().name();
  }

  /** What the client calls its software, and its version. On the event loop. */
  default Software software() {
    return Software.UNKNOWN;
  }

  /**
   * Whether another part of the cluster passes the requests on, so that the end of the real
   * connection is unknown.
   */
  default boolean isForwarded() {
    return false;
  }

  /** How the client is connected. */
  default SecurityProtocol securityProtocol() {
    return SecurityProtocol.PLAINTEXT;
  }

  /**
   * Who the client is now, as far as it has authenticated. Handlers use {@link
   * RequestContext#principal}.
   */
  default KafkaPrincipal principal() {
    return KafkaPrincipal.ANONYMOUS;
  }

  /**
   * To whom belongs what the client makes the node hold: its user, or its addresses if it has not
   * logged in. Compared by {@code equals}.
   */
  default Object owner() {
    KafkaPrincipal client = principal();
    InetAddress address = remoteAddress();
    return client.equals(KafkaPrincipal.ANONYMOUS) && address != null
        ? ClientNetwork.of(address)
        : client;
  }

  /** The name of the {@link #owner} in the node's memory budget. */
  default String account() {
    return ClientNames.account(owner().toString());
  }

  /** Equal for the connections whose produce requests keep their order among each other. */
  default Object orderKey() {
    return this;
  }

  /** The services that the client's requests pass through. */
  default RequestServices services() {
    return RequestServices.NONE;
  }

  /** Charges what the client uses, on the event loop; null if it has no quotas. */
  default @Nullable ConnectionQuota quota() {
    return null;
  }

  /** The client's authentication by SASL, or null where it needs none. */
  default @Nullable SaslExchange sasl() {
    return null;
  }

  /** The client's authentication has begun, gone on, or is complete. On the event loop. */
  default void onSaslProgress() {}

  /** Stores what the client calls its software; called on the event loop. */
  default void software(Software named) {}

  /**
   * Calls the listener once, on the event loop, when the next request has arrived and before it is
   * handled. For requests that wait for an event: responses go out in the order of the requests, so
   * those that wait hold up all later ones.
   */
  default void onNextRequest(Runnable listener) {}

  /**
   * The event loop of the connection: what runs there must not block, and runs one after the other.
   */
  ScheduledExecutorService eventLoop();

  /**
   * Calls the listener, on the event loop, when the connection closes or is about to; at once if so
   * already. For requests that wait for an event: they respond with what there is. Without it, a
   * client of a stopping broker would take the response to its next request for this one.
   */
  default void onClose(Runnable listener) {}

  /** Removes a listener of {@link #onClose}; called on the event loop. */
  default void forgetOnClose(Runnable listener) {}

  /**
   * Whether the connection has closed or lost its memory. Then {@link Reply#hold} no longer stops a
   * client that takes too much. Called on the event loop.
   */
  default boolean isLost() {
    return false;
  }
}
