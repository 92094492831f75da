package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The controller's failure watch without its actor, for the simulation. */
public final class SimulatedWatch {

  private final BrokerFailureDetectorCore core;

  public SimulatedWatch(ClusterTimings timings, long now, long life) {
    this.core = new BrokerFailureDetectorCore(timings, life, now);
  }

  /** The interval at which {@link #due} is called with these timings. */
  public static long lookMs(ClusterTimings timings) {
    return BrokerFailureDetectorCore.checkInterval(timings) / 1_000_000L;
  }

  /** The brokers to fence. */
  public record Gone(BrokerId broker, long brokerEpoch) {}

  public void member(long uid, BrokerId broker) {
    core.member(uid, broker, true);
  }

  public void imageChanged(ClusterImage image, long now) {
    core.imageChanged(image, now);
  }

  public void heard(Beat beat, long now) {
    core.received(beat.message(), now);
  }

  public HeartbeatReplyToken token(long now) {
    return core.token(now);
  }

  public List<Gone> due(long now) {
    return core.due(now).stream()
        .map(fence -> new Gone(fence.broker(), fence.brokerEpoch()))
        .toList();
  }

  /** A heartbeat as it travels. */
  public record Beat(
      BrokerId broker,
      long brokerEpoch,
      long memberUid,
      long number,
      long imageVersion,
      boolean ready,
      @Nullable HeartbeatReplyToken confirmed) {
    SessionHeartbeat message() {
      return new SessionHeartbeat(
          broker,
          brokerEpoch,
          memberUid,
          number,
          imageVersion,
          ready,
          false,
          BrokerCondition.WELL,
          confirmed);
    }
  }
}
