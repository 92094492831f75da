package dev.ritsem.broker.server.peer;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.BrokerLivenessListener;
import dev.ritsem.broker.liveness.HeartbeatFrame;
import dev.ritsem.broker.liveness.HeartbeatReceiver;
import dev.ritsem.broker.liveness.HeartbeatResponse;
import dev.ritsem.broker.liveness.SessionHeartbeat;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The voter's side of a heartbeat connection. */
final class HeartbeatServerConnection implements FrameConnection.Receiver {
  private final FrameConnection connection;
  private final HeartbeatReceiver receiver;
  private final BrokerLivenessListener liveness;
  private final BrokerCrashDetector crashes;

  /** The member that sends heartbeats here; null before the first one. */
  private @Nullable BrokerId broker;

  HeartbeatServerConnection(
      FrameConnection connection,
      HeartbeatReceiver receiver,
      BrokerLivenessListener liveness,
      BrokerCrashDetector crashes) {
    this.connection = connection;
    this.receiver = receiver;
    this.liveness = liveness;
    this.crashes = crashes;
  }

  @Override
  public void onFrame(ByteBuf holder, int start, int length) {
    SessionHeartbeat heartbeat;
    try {
      heartbeat = HeartbeatFrame.readHeartbeat(holder.nioBuffer(start, length));
    } catch (HeartbeatFrame.MalformedException e) {
      connection.close(String.valueOf(e.getMessage()));
      return;
    }
    if (liveness.isMember(heartbeat.broker(), heartbeat.memberUid())) {
      if (broker == null) {
        broker = heartbeat.broker();
        crashes.opened(broker);
      }
      liveness.received(heartbeat.broker());
      receiver.receive(heartbeat, this::send);
    }
  }

  private void send(HeartbeatResponse response) {
    connection.send(HeartbeatFrame.BYTES_MAX, to -> HeartbeatFrame.writeResponse(to, response));
  }

  @Override
  public void onClosed(String reason) {
    if (broker != null) {
      crashes.lost(broker, connection.eventLoop());
    }
  }
}
