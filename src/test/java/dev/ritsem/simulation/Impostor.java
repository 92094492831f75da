package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.TopicId;
import dev.ritsem.base.TopicIdPartition;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.replication.fetch.FollowerConnectionPort;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchSession;
import dev.ritsem.broker.replication.fetch.FollowerFetchTarget;
import dev.ritsem.broker.replication.fetch.FollowerFetchTargets;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.fetch.PeerBytes;
import dev.ritsem.broker.replication.fetch.ReplicationThrottle;
import dev.ritsem.simulation.PressureSimulationTest.Mechanism;
import dev.ritsem.simulation.SimulatedThreads.EventLoop;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client that has got past the handshake of one broker process, and poses as a follower. It sends
 * and withdraws fetches with any epoch and offset, asks for repairs, stops reading, and connects
 * again. Now and then it takes all places for fetches that no partition has accepted, as many such
 * connections would.
 */
final class Impostor {
  private static final FollowerId INVENTED = new FollowerId(new BrokerId(99), 0);
  private static final int PAUSE_MS_MAX = 100;
  private static final int EPOCHS = 8;
  private static final int OFFSETS = 200;
  private static final int FETCH_BYTES = 10_000;

  private final BrokerProcess process;
  private final FollowerFetchTargets targets;
  private final Set<Mechanism> reached;
  private final Random random;
  private final EventLoop loop;
  private final int places;

  private Connection connection;
  private int takenPlaces;
  private long chargedBytes;

  Impostor(BrokerProcess process, FollowerFetchTargets targets, Set<Mechanism> reached) {
    this.process = process;
    this.targets = targets;
    this.reached = reached;
    this.random = process.cluster().random();
    this.loop = process.threads().eventLoops().get(0);
    this.places = freePlaces();
    this.connection = new Connection();
  }

  void start() {
    process.machine().afterMs(1 + random.nextInt(PAUSE_MS_MAX), () -> loop.execute(this::step));
  }

  /** Whether memory is still charged for its connections, or a place has not come back. */
  boolean hasLeftSomething() {
    return chargedBytes != 0 || freePlaces() != places;
  }

  /** The same partitions, which also note when a real follower finds no place. */
  FollowerFetchTargets seenByFollowers() {
    return new FollowerFetchTargets() {
      @Override
      public @Nullable FollowerFetchTarget find(TopicId topicId, int partition) {
        return targets.find(topicId, partition);
      }

      @Override
      public boolean reserveUnconfirmed() {
        boolean hasPlace = targets.reserveUnconfirmed();
        if (!hasPlace) {
          reached.add(Mechanism.FOLLOWER_FETCH_WITHOUT_A_PLACE);
        }
        return hasPlace;
      }

      @Override
      public void releaseUnconfirmed() {
        targets.releaseUnconfirmed();
      }

      @Override
      public void memoryReported(BrokerId follower, boolean isShort) {
        targets.memoryReported(follower, isShort);
      }

      @Override
      public void disconnected(BrokerId follower) {
        targets.disconnected(follower);
      }
    };
  }

  private void step() {
    if (process.machine().scheduler().nowMs() >= Simulation.FAULTS_MS) {
      connection.session.onClosed();
      returnPlaces();
      return;
    }
    switch (random.nextInt(20)) {
      case 0 -> takePlaces();
      case 1 -> returnPlaces();
      case 2 -> {
        connection.session.onClosed();
        connection = new Connection();
      }
      case 3, 4 -> connection.toggleReading();
      default -> fetch();
    }
    start();
  }

  private void fetch() {
    List<ObservedPartition> partitions = process.cluster().observer().clientPartitions();
    if (partitions.isEmpty()) {
      return;
    }
    TopicIdPartition id = partitions.get(random.nextInt(partitions.size())).id();
    long offset = random.nextInt(OFFSETS);
    int epoch = random.nextInt(EPOCHS);
    FollowerFetchRequest fetch =
        random.nextInt(4) == 0
            ? FollowerFetchRequest.forRepair(id, offset, FETCH_BYTES)
            : new FollowerFetchRequest(
                id.topicId(), random.nextInt(4), epoch, offset, epoch, offset, FETCH_BYTES);
    long fetchId = random.nextInt(2);
    connection.session.onFrame(
        random.nextInt(4) == 0
            ? PeerBytes.forget(fetchId, fetch)
            : PeerBytes.fetch(fetchId, fetch));
    connection.session.onReadComplete();
  }

  private void takePlaces() {
    while (targets.reserveUnconfirmed()) {
      takenPlaces++;
    }
  }

  private void returnPlaces() {
    for (; takenPlaces > 0; takenPlaces--) {
      targets.releaseUnconfirmed();
    }
  }

  private int freePlaces() {
    int free = 0;
    while (targets.reserveUnconfirmed()) {
      free++;
    }
    IntStream.range(0, free).forEach(place -> targets.releaseUnconfirmed());
    return free;
  }

  private final class Connection implements FollowerConnectionPort {
    private final boolean chargesReplication = random.nextBoolean();
    private final FollowerFetchSession session =
        new FollowerFetchSession(
            INVENTED, targets, this, ReplicationThrottle.NONE, process.machine().clock());
    private boolean reads = true;

    void toggleReading() {
      reads = !reads;
      if (reads) {
        session.onWritable();
      }
    }

    @Override
    public boolean isWritable() {
      return reads;
    }

    @Override
    public void send(long fetchId, FollowerFetchResponse answer) {
      answer.payload().release();
    }

    @Override
    public void sendPing() {}

    @Override
    public void charge(long moreBytes) {
      reached.add(Mechanism.IMPOSTOR_CHARGED);
      chargedBytes += moreBytes;
      if (chargedBytes < 0) {
        process.fail("releases more for an impostor than it has charged");
      }
    }

    @Override
    public boolean chargesReplication() {
      return chargesReplication;
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public Waiter after(long delayMs, Runnable task) {
      return process.broker().peers().after(delayMs, task);
    }

    @Override
    public void close(String reason) {
      process.fail("closes the connection of an impostor that keeps the protocol: " + reason);
    }
  }
}
