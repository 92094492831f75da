package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.Waiter;
import dev.ritsem.wire.record.RecordsSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * A connection between both sides. Frames are delayed and stay in order, and the bytes in flight
 * are limited. When it breaks, the two sides notice at different times.
 */
final class SimulatedConnection implements FollowerConnectionPort {
  /** The maximum bytes in flight to the follower, which arrive together when it reads again. */
  static final int READ_BYTES = 60_000;

  private static final int WRITABLE_BYTES = READ_BYTES / 2;
  private static final long NANOS_PER_MS = 1_000_000L;

  private final SimulatedReplication world;
  private final FollowerFetchSession session;

  /** The frames in flight, oldest first. */
  private final ArrayDeque<ByteBuffer> toFollower = new ArrayDeque<>();

  private long lastAtLeaderNanos;
  private long lastAtFollowerNanos;
  private int bytesToFollower;
  private int pings;
  private int otherFrames;
  private boolean reading = true;
  private boolean deliveryDue;
  private boolean broken;
  private boolean endedAtFollower;
  private boolean endedAtLeader;

  SimulatedConnection(SimulatedReplication world) {
    this.world = world;
    this.session = world.session(this);
    session.onOpened();
  }

  boolean isBroken() {
    return broken;
  }

  boolean isEndedAtFollower() {
    return endedAtFollower;
  }

  int pings() {
    return pings;
  }

  int framesWithoutPings() {
    return otherFrames;
  }

  // To the leader.

  void sendToLeader(Consumer<ByteBuffer> frame) {
    ByteBuffer bytes = ByteBuffer.allocate(100);
    frame.accept(bytes);
    bytes.flip().position(PeerFrame.LENGTH_BYTES);
    count(bytes);
    lastAtLeaderNanos = inOrder(lastAtLeaderNanos);
    world.loop.afterNanos(
        lastAtLeaderNanos - world.loop.nanoTime(),
        () -> {
          if (!broken && !endedAtLeader) {
            session.onFrame(bytes);
            session.onReadComplete();
          }
        });
  }

  private long inOrder(long lastNanos) {
    return Math.max(lastNanos, world.loop.nanoTime() + world.random.nextInt(3_000_000));
  }

  private void count(ByteBuffer frame) {
    if (frame.get(frame.position()) == PeerFrame.PING) {
      pings++;
    } else {
      otherFrames++;
    }
  }

  // To the follower: what the session wants.

  @Override
  public boolean isWritable() {
    return bytesToFollower < WRITABLE_BYTES;
  }

  @Override
  public void send(long fetchId, FollowerFetchResponse answer) {
    RecordsSlice records =
        answer instanceof FollowerFetchResponse.Records found
            ? found.records()
            : RecordsSlice.EMPTY;
    ByteBuffer bytes = ByteBuffer.allocate(100 + records.sizeInBytes());
    PeerFrame.writeAnswer(bytes, fetchId, answer);
    try {
      records.copyTo(bytes, 0);
    } catch (IOException e) {
      throw new AssertionError(e);
    } finally {
      records.release();
    }
    sendToFollower(bytes.flip());
  }

  @Override
  public void sendPing() {
    ByteBuffer bytes = ByteBuffer.allocate(10);
    PeerFrame.writePing(bytes);
    sendToFollower(bytes.flip());
  }

  private void sendToFollower(ByteBuffer bytes) {
    bytes.position(PeerFrame.LENGTH_BYTES);
    count(bytes);
    toFollower.add(bytes);
    bytesToFollower += bytes.remaining();
    deliverLater();
  }

  private void deliverLater() {
    if (!deliveryDue && !broken && !toFollower.isEmpty()) {
      deliveryDue = true;
      lastAtFollowerNanos = inOrder(lastAtFollowerNanos);
      world.loop.afterNanos(lastAtFollowerNanos - world.loop.nanoTime(), this::deliver);
    }
  }

  private void deliver() {
    deliveryDue = false;
    while (reading && !broken && !endedAtFollower && !toFollower.isEmpty()) {
      if (!world.link().isReading()) {
        return;
      }
      boolean wasWritable = isWritable();
      ByteBuffer frame = toFollower.remove();
      bytesToFollower -= frame.remaining();
      world.link().onFrame(frame, () -> {});
      if (!wasWritable && isWritable()) {
        world.loop.execute(() -> {
          if (!endedAtLeader) {
            session.onWritable();
          }
        });
      }
      if (world.random.nextInt(3) == 0) {
        break;
      }
    }
    if (reading) {
      deliverLater();
    }
  }

  void setReading(boolean nowReading) {
    reading = nowReading;
    if (reading) {
      deliverLater();
    }
  }

  @Override
  public void execute(Runnable task) {
    world.loop.execute(task);
  }

  @Override
  public Waiter after(long delayMs, Runnable task) {
    return world.loop.after(delayMs, task);
  }

  // Ends.

  @Override
  public void close(String reason) {
    breakDown();
  }

  /** Nothing arrives any more; each end notices some time. */
  void breakDown() {
    if (broken) {
      return;
    }
    broken = true;
    world.loop.afterNanos(
        world.random.nextInt(200) * NANOS_PER_MS + 1,
        () -> {
          endedAtFollower = true;
          world.link().onDisconnected();
        });
    world.loop.afterNanos(world.random.nextInt(3_000) * NANOS_PER_MS + 1, this::closeAtLeader);
  }

  void closeAtLeader() {
    broken = true;
    if (!endedAtLeader) {
      endedAtLeader = true;
      session.onClosed();
    }
  }
}
