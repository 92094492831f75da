package dev.ritsem.simulation;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.broker.replication.fetch.FollowerConnectionPort;
import dev.ritsem.broker.replication.fetch.FollowerFetchRequest;
import dev.ritsem.broker.replication.fetch.FollowerFetchResponse;
import dev.ritsem.broker.replication.fetch.FollowerFetchSession;
import dev.ritsem.broker.replication.fetch.FollowerId;
import dev.ritsem.broker.replication.fetch.LeaderLink;
import dev.ritsem.broker.replication.fetch.LeaderLinkCore;
import dev.ritsem.broker.replication.fetch.LinkTransport;
import dev.ritsem.broker.replication.fetch.PeerBytes;
import dev.ritsem.broker.replication.fetch.PeerLinks;
import dev.ritsem.broker.replication.fetch.ReplicationThrottle;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A broker's connections to its peers: the real sessions of both sides over simulated streams. */
final class PeerTraffic implements PeerLinks {
  private static final long HANDED_OUT_BYTES_MAX = 4_000;

  /** A larger response fills the connection for a while. */
  private static final int SOCKET_BUFFER_BYTES = 65_536;

  private static final int FULL_MS_MAX = 100;

  private final BrokerProcess process;
  private final Machine machine;

  /** The thread of all connections. Some partitions share it, and the others do not. */
  private final SimulatedThreads.EventLoop loop;

  private final Map<BrokerId, LeaderLinkCore> links = new TreeMap<>();

  /** The newest connection of each follower: an earlier one ends before its successor begins. */
  private final Map<BrokerId, FollowerFetchSession> serving = new TreeMap<>();

  PeerTraffic(BrokerProcess process, SimulatedThreads threads) {
    this.process = process;
    this.machine = process.machine();
    this.loop = threads.eventLoops().get(0);
  }

  @Override
  public LeaderLink link(BrokerId leader) {
    LeaderLinkCore known = links.get(leader);
    if (known == null) {
      Dialling transport = new Dialling(leader);
      known =
          new LeaderLinkCore(
              transport,
              machine.clock(),
              HANDED_OUT_BYTES_MAX,
              machine.id(),
              ReplicationThrottle.NONE);
      transport.core = known;
      links.put(leader, known);
    }
    return known;
  }

  private void inProcess(Runnable action) {
    loop.runNow(action);
  }

  Waiter after(long delayMs, Runnable task) {
    boolean[] cancelled = {false};
    machine
        .scheduler()
        .afterMs(
            delayMs,
            () ->
                inProcess(() -> {
                  if (!cancelled[0]) {
                    task.run();
                  }
                }));
    return () -> cancelled[0] = true;
  }

  /** The follower's way to a leader. */
  private final class Dialling implements LinkTransport {
    private final BrokerId leader;
    private @Nullable LeaderLinkCore core;
    private SimulatedNetwork.@Nullable Stream stream;
    private @Nullable Consumer<ByteBuffer> toLeader;
    private long brokerEpoch;

    /** Frames that have arrived while the link does not read. */
    private final Deque<ByteBuffer> unread = new ArrayDeque<>();

    Dialling(BrokerId leader) {
      this.leader = leader;
    }

    private LeaderLinkCore core() {
      LeaderLinkCore mine = core;
      if (mine == null) {
        throw new IllegalStateException("a transport without its link");
      }
      return mine;
    }

    @Override
    public void connect() {
      if (process.control().session().brokerEpoch() < 0) {
        // Not registered yet, so it has no broker epoch for its fetch requests.
        execute(core()::onDisconnected);
        return;
      }
      brokerEpoch = process.control().session().brokerEpoch();
      FollowerId self = new FollowerId(machine.id(), brokerEpoch);
      Runnable[] brokenThere = {() -> {}};
      SimulatedNetwork.Stream[] opened = {null};
      opened[0] =
          process
              .cluster()
              .network()
              .open(
                  machine.id().value(),
                  leader.value(),
                  () -> inProcess(() -> onBroken(opened[0])),
                  () -> brokenThere[0].run());
      SimulatedNetwork.Stream mine = opened[0];
      stream = mine;
      mine.sendThere(() ->
          process
              .cluster()
              .inBroker(
                  leader,
                  there ->
                      there
                          .broker()
                          .peers()
                          .accept(
                              self,
                              mine,
                              new Accepted() {
                                @Override
                                public void opened(Consumer<ByteBuffer> frames, Runnable broken) {
                                  brokenThere[0] = broken;
                                  mine.sendBack(() -> inProcess(() -> onOpened(mine, frames)));
                                }

                                @Override
                                public void frame(ByteBuffer frame) {
                                  mine.sendBack(() -> inProcess(() -> onFrame(mine, frame)));
                                }
                              })));
    }

    private void onOpened(SimulatedNetwork.Stream of, Consumer<ByteBuffer> frames) {
      if (stream == of) {
        toLeader = frames;
        core().onConnected();
      }
    }

    private void onFrame(SimulatedNetwork.Stream of, ByteBuffer frame) {
      if (stream == of) {
        unread.add(frame);
        core().onBytes();
        read();
      }
    }

    private void read() {
      while (!unread.isEmpty() && core().isReading()) {
        core().onFrame(unread.removeFirst(), () -> {});
      }
    }

    private void onBroken(SimulatedNetwork.@Nullable Stream of) {
      if (stream == of && of != null) {
        stream = null;
        toLeader = null;
        unread.clear();
        core().onDisconnected();
      }
    }

    @Override
    public void disconnect(String reason) {
      SimulatedNetwork.Stream mine = stream;
      if (mine != null) {
        mine.close();
        execute(() -> onBroken(mine));
      } else {
        execute(() -> core().onDisconnected());
      }
    }

    @Override
    public void sendFetch(long fetchId, FollowerFetchRequest fetch) {
      send(PeerBytes.fetch(fetchId, process.cluster().mutation().fetchSent(fetch)));
    }

    @Override
    public void sendForget(long fetchId, FollowerFetchRequest fetch) {
      send(PeerBytes.forget(fetchId, fetch));
    }

    @Override
    public void sendPing() {
      send(PeerBytes.ping());
    }

    @Override
    public boolean isShortOfMemory() {
      return process.hasBroker() && process.broker().memory().isShort();
    }

    @Override
    public void sendMemory(boolean isShort) {
      send(PeerBytes.memory(isShort));
    }

    private void send(ByteBuffer frame) {
      SimulatedNetwork.Stream mine = stream;
      Consumer<ByteBuffer> receiver = toLeader;
      if (mine != null && brokerEpoch != process.control().session().brokerEpoch()) {
        disconnect("this broker has re-registered");
      } else if (mine != null && receiver != null) {
        mine.sendThere(() -> receiver.accept(frame));
      }
    }

    @Override
    public void setReading(boolean reading) {
      if (reading && !unread.isEmpty()) {
        execute(this::read);
      }
    }

    @Override
    public boolean inLoop() {
      return loop.isCurrent();
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public Waiter after(long delayMs, Runnable task) {
      return PeerTraffic.this.after(delayMs, task);
    }
  }

  /** The follower's end, as the leader's end sees it. */
  private interface Accepted {
    /**
     * The handshake has ended: the destination of frames, and the listener for the end of the
     * connection.
     */
    void opened(Consumer<ByteBuffer> frames, Runnable broken);

    void frame(ByteBuffer frame);
  }

  /** A follower connected. */
  private void accept(FollowerId follower, SimulatedNetwork.Stream stream, Accepted other) {
    FollowerFetchSession earlier = serving.remove(follower.id());
    if (earlier != null) {
      earlier.onClosed();
    }
    Serving outbound = new Serving(stream, other);
    FollowerFetchSession session =
        new FollowerFetchSession(
            follower,
            process.cluster().mutation().fetchTargets(process),
            outbound,
            ReplicationThrottle.NONE,
            machine.clock());
    other.opened(
        frame ->
            inProcess(() -> {
              session.onFrame(frame);
              session.onReadComplete();
            }),
        () -> inProcess(session::onClosed));
    outbound.session = session;
    serving.put(follower.id(), session);
    session.onOpened();
  }

  /** The leader's way to a follower. */
  private final class Serving implements FollowerConnectionPort {
    private final SimulatedNetwork.Stream stream;
    private final Accepted other;
    private @Nullable FollowerFetchSession session;
    private boolean isFull;

    Serving(SimulatedNetwork.Stream stream, Accepted other) {
      this.stream = stream;
      this.other = other;
    }

    @Override
    public boolean isWritable() {
      return !isFull;
    }

    @Override
    public void send(long fetchId, FollowerFetchResponse answer) {
      if (answer.payload().sizeInBytes() > SOCKET_BUFFER_BYTES) {
        isFull = true;
        Waiter _ = after(process.cluster().random().nextInt(FULL_MS_MAX), this::onDrained);
      }
      try {
        other.frame(PeerBytes.answer(fetchId, answer));
      } catch (IOException e) {
        close("the records cannot be read: " + e);
      }
    }

    private void onDrained() {
      isFull = false;
      if (session != null) {
        session.onWritable();
      }
    }

    @Override
    public void sendPing() {
      other.frame(PeerBytes.ping());
    }

    @Override
    public void execute(Runnable task) {
      loop.execute(task);
    }

    @Override
    public Waiter after(long delayMs, Runnable task) {
      return PeerTraffic.this.after(delayMs, task);
    }

    @Override
    public void close(String reason) {
      stream.closeThere();
      execute(() -> {
        if (session != null) {
          session.onClosed();
        }
      });
    }
  }
}
