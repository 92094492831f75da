package dev.ritsem.broker.replication.fetch;

import dev.ritsem.base.concurrent.Waiter;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** The follower's end of a {@link SimulatedConnection}. */
final class SimulatedDialler implements LinkTransport {
  private final SimulatedReplication world;

  SimulatedDialler(SimulatedReplication world) {
    this.world = world;
  }

  @Override
  public void connect() {
    world.connect();
  }

  @Override
  public void disconnect(String reason) {
    SimulatedConnection connection = world.connection();
    if (connection == null || connection.isEndedAtFollower()) {
      world.loop.execute(() -> world.link().onDisconnected());
    } else {
      connection.breakDown();
    }
  }

  @Override
  public void sendFetch(long fetchId, FollowerFetchRequest fetch) {
    send(to -> PeerFrame.writeFetch(to, fetchId, fetch));
  }

  @Override
  public void sendForget(long fetchId, FollowerFetchRequest fetch) {
    send(to -> PeerFrame.writeForget(to, fetchId, fetch.topicId(), fetch.partition()));
  }

  @Override
  public void sendPing() {
    send(PeerFrame::writePing);
  }

  @Override
  public boolean isShortOfMemory() {
    return false;
  }

  @Override
  public void sendMemory(boolean isShort) {
    send(to -> PeerFrame.writeMemory(to, isShort));
  }

  private void send(Consumer<ByteBuffer> frame) {
    SimulatedConnection connection = world.connection();
    if (connection != null) {
      connection.sendToLeader(frame);
    }
  }

  @Override
  public void setReading(boolean reading) {
    SimulatedConnection connection = world.connection();
    if (connection != null) {
      connection.setReading(reading);
    }
  }

  @Override
  public boolean inLoop() {
    // Half of the calls come from other threads.
    return world.random.nextBoolean();
  }

  @Override
  public void execute(Runnable task) {
    world.loop.execute(task);
  }

  @Override
  public Waiter after(long delayMs, Runnable task) {
    return world.loop.after(delayMs, task);
  }
}
