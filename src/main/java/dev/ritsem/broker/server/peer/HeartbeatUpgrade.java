package dev.ritsem.broker.server.peer;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.liveness.BrokerLivenessListener;
import dev.ritsem.broker.liveness.HeartbeatFrame;
import dev.ritsem.broker.liveness.HeartbeatReceiver;
import dev.ritsem.wire.transport.ConnectionUpgrade;
import dev.ritsem.wire.transport.FrameConnection;
import io.netty.channel.EventLoop;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.nio.ByteBuffer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Accepts the heartbeat connections of brokers at a voter. */
public final class HeartbeatUpgrade implements ConnectionUpgrade {
  /** Longer than a broker uses a connection without heartbeats. */
  private static final int SILENCE_S_MAX = 10;

  private final String clusterId;
  private final BrokerId self;
  private final BiPredicate<BrokerId, Long> isNode;
  private final HeartbeatReceiver receiver;
  private final BrokerLivenessListener liveness;
  private final BrokerCrashDetector crashes;
  private final EventLoop loop;

  /**
   * @param isNode whether a node of the cluster has this id and member uid
   * @param loop of all these connections
   */
  public HeartbeatUpgrade(
      String clusterId,
      BrokerId self,
      BiPredicate<BrokerId, Long> isNode,
      HeartbeatReceiver receiver,
      BrokerLivenessListener liveness,
      BrokerCrashDetector crashes,
      EventLoop loop) {
    this.clusterId = clusterId;
    this.self = self;
    this.isNode = isNode;
    this.receiver = receiver;
    this.liveness = liveness;
    this.crashes = crashes;
    this.loop = loop;
  }

  @Override
  public short apiKey() {
    return HeartbeatFrame.API_KEY;
  }

  @Override
  public int frameBytesMax() {
    return HeartbeatFrame.BYTES_MAX;
  }

  @Override
  public FrameConnection.@Nullable Receiver upgrade(
      ByteBuffer request, FrameConnection connection) {
    String refusal;
    try {
      HeartbeatFrame.Greeting greeting = HeartbeatFrame.readGreeting(request);
      if (!greeting.voter().equals(self) || !greeting.clusterId().equals(clusterId)) {
        refusal =
            "misdirected heartbeat connection: a broker of cluster %s expected voter %s"
                .formatted(greeting.clusterId(), greeting.voter());
      } else if (!isNode.test(greeting.broker(), greeting.memberUid())) {
        refusal = "heartbeat connection of an unknown process as broker " + greeting.broker();
      } else {
        connection.moveTo(loop, () -> begin(connection));
        return new HeartbeatServerConnection(connection, receiver, liveness, crashes);
      }
    } catch (HeartbeatFrame.MalformedException e) {
      refusal = String.valueOf(e.getMessage());
    }
    connection.close(refusal);
    return null;
  }

  private static void begin(FrameConnection connection) {
    connection.channel().pipeline().addFirst(new ReadTimeoutHandler(SILENCE_S_MAX));
    connection.send(HeartbeatFrame.BYTES_MAX, HeartbeatFrame::writeWelcome);
  }
}
