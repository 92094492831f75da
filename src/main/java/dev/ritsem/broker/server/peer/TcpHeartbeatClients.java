package dev.ritsem.broker.server.peer;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.liveness.BrokerLivenessListener;
import dev.ritsem.broker.liveness.HeartbeatClients;
import dev.ritsem.broker.liveness.HeartbeatReceiver;
import dev.ritsem.broker.liveness.HeartbeatResponse;
import dev.ritsem.broker.liveness.SessionHeartbeat;
import dev.ritsem.broker.replication.fetch.PeerAddresses;
import dev.ritsem.wire.transport.BrokerConnector;
import dev.ritsem.wire.transport.EventLoops;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The heartbeat connections of this broker, one to each voter and controller on another node.
 * Thread-safe. Must be closed before the event loops.
 */
public final class TcpHeartbeatClients implements HeartbeatClients, AutoCloseable {
  private final Parts parts;
  private final EventLoops loops;
  private volatile boolean selfReceives;

  /** By the node that receives the heartbeats; replaced as a whole, guarded by this. */
  private volatile Map<BrokerId, HeartbeatClient> clients = Map.of();

  private boolean closed;

  /**
   * The dependencies of all connections.
   *
   * @param clusterId empty while it is unknown; then no connection is made
   * @param receiver of this node
   * @param addresses of the brokers' listeners for each other
   * @param responseMax after this time without a response a connection is replaced
   */
  public record Parts(
      Supplier<String> clusterId,
      BrokerId self,
      HeartbeatReceiver receiver,
      PeerAddresses addresses,
      BrokerConnector dialler,
      BrokerLivenessListener liveness,
      BrokerCrashDetector crashes,
      Duration responseMax,
      Clock clock) {}

  /**
   * Makes no connection yet.
   *
   * @param receivers of the heartbeats, including this node if it is one
   */
  public TcpHeartbeatClients(Parts parts, Set<BrokerId> receivers, EventLoops loops) {
    this.parts = parts;
    this.loops = loops;
    receiversAre(receivers);
  }

  /** Sends heartbeats to these nodes from now on. */
  public final synchronized void receiversAre(Set<BrokerId> receivers) {
    Map<BrokerId, HeartbeatClient> before = clients;
    selfReceives = receivers.contains(parts.self());
    Set<BrokerId> others = new HashSet<>(receivers);
    others.remove(parts.self());
    if (closed || before.keySet().equals(others)) {
      return;
    }
    Map<BrokerId, HeartbeatClient> next = new HashMap<>(before);
    next.keySet().retainAll(others);
    others.forEach(
        one -> next.computeIfAbsent(one, id -> new HeartbeatClient(parts, id, loops.aside())));
    clients = Map.copyOf(next);
    before.forEach((receiver, client) -> {
      if (!next.containsKey(receiver)) {
        client.close();
      }
    });
  }

  @Override
  public void send(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses) {
    if (selfReceives) {
      parts.receiver().receive(heartbeat, responses);
    }
    clients.values().forEach(client -> client.send(heartbeat, responses));
  }

  /** Closes all connections and makes no new ones. */
  @Override
  public synchronized void close() {
    closed = true;
    clients.values().forEach(HeartbeatClient::close);
  }
}
