package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicIdPartition;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * A client's side of the network: finds the leader or coordinator, sends requests, and times out.
 */
final class Client {
  private static final int TIMEOUT_MS = 1_500;
  private static final int ONE_IN_MISTAKEN = 25;

  private final int address;
  private final Cluster cluster;
  private final TopicIdPartition partition;
  private final Random random;
  private final BiConsumer<BrokerService, Consumer<BrokerId>> findLeader;
  private BrokerId target;
  private @Nullable BrokerId leader;
  private boolean hadOtherLeaders;
  private boolean closed;

  Client(int address, Cluster cluster, TopicIdPartition partition) {
    this(address, cluster, partition, (broker, answer) -> broker.findLeader(partition, answer));
  }

  private Client(
      int address,
      Cluster cluster,
      TopicIdPartition partition,
      BiConsumer<BrokerService, Consumer<BrokerId>> findLeader) {
    this.address = address;
    this.cluster = cluster;
    this.partition = partition;
    this.random = cluster.random();
    this.findLeader = findLeader;
    this.target = anyBroker();
  }

  /** The same client's way to a coordinator, which is the leader of an internal partition. */
  Client ofCoordinator(CoordinatorType type, String key) {
    return new Client(
        address, cluster, partition, (broker, answer) -> broker.findCoordinator(type, key, answer));
  }

  TopicIdPartition partition() {
    return partition;
  }

  Random random() {
    return random;
  }

  void close() {
    closed = true;
  }

  /** Whether the client was closed or its topic deleted; then its timers stop. */
  boolean isObsolete() {
    return closed || !cluster.observer().exists(partition);
  }

  /** The true time of day. */
  long nowMs() {
    return MachineClock.START_MS + cluster.scheduler().nowMs();
  }

  /** Whether all clients rest now, so that replicas can become idle. */
  boolean rests() {
    return cluster.scenario().clientsRestAt(cluster.scheduler().nowMs());
  }

  /** By how many bytes to enlarge the next batch. */
  int padding() {
    return cluster.mutation().padding(random);
  }

  void afterMs(long delayMs, Runnable action) {
    cluster
        .scheduler()
        .afterMs(
            delayMs,
            () -> {
              if (!isObsolete()) {
                action.run();
              }
            });
  }

  /** Requests the leader from any broker, and remembers it. */
  void refreshLeader() {
    ask(anyBroker(), findLeader, this::learnLeader, () -> {});
  }

  private void learnLeader(BrokerId named) {
    hadOtherLeaders |= leader != null && !leader.equals(named);
    leader = named;
    target = named;
  }

  /** Whether brokers have named different leaders of the partition. */
  boolean hadOtherLeaders() {
    return hadOtherLeaders;
  }

  /**
   * Sends a request to the leader, or sometimes to another broker, as a client with outdated
   * metadata does. Exactly one of the two callbacks is called.
   */
  <T> void askLeader(
      BiConsumer<BrokerService, Consumer<T>> request, Consumer<T> answered, Runnable timedOut) {
    boolean mistaken = random.nextInt(ONE_IN_MISTAKEN) == 0;
    ask(mistaken ? anyBroker() : target, request, answered, timedOut);
  }

  /**
   * Connects to the leader, or sometimes to another broker, as {@link #askLeader} does.
   *
   * @param broken called if the connection closes and the client did not close it
   */
  ClientLink connect(Runnable broken) {
    boolean mistaken = random.nextInt(ONE_IN_MISTAKEN) == 0;
    return new ClientLink(cluster, address, mistaken ? anyBroker() : target, broken);
  }

  private <T> void ask(
      BrokerId broker,
      BiConsumer<BrokerService, Consumer<T>> request,
      Consumer<T> answered,
      Runnable timedOut) {
    boolean[] over = {false};
    boolean[] arrived = {false};
    Consumer<Runnable> once =
        end -> {
          if (!over[0]) {
            over[0] = true;
            end.run();
          }
        };
    SimulatedNetwork network = cluster.network();
    Consumer<Runnable> sendBack =
        end -> network.send(broker.value(), address, () -> once.accept(end));
    Consumer<T> reply = answer -> sendBack.accept(() -> answered.accept(answer));
    Runnable hangUp = () -> sendBack.accept(() -> afterMs(0, timedOut));
    network.send(
        address,
        broker.value(),
        () -> {
          // Requests come over a connection, which may lose the last ones and doubles none.
          if (!arrived[0]) {
            arrived[0] = true;
            cluster.deliver(broker, address, service -> request.accept(service, reply), hangUp);
          }
        });
    afterMs(TIMEOUT_MS, () -> once.accept(timedOut));
  }

  private BrokerId anyBroker() {
    List<BrokerId> brokers = cluster.brokers();
    return brokers.get(random.nextInt(brokers.size()));
  }
}
