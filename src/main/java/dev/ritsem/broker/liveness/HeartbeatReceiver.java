package dev.ritsem.broker.liveness;

import akka.actor.typed.ActorRef;
import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the heartbeats at a voter's node. It responds at once with the voter's state, or passes
 * the heartbeat to the controller's failure detector if the controller runs here. Thread-safe.
 */
public final class HeartbeatReceiver {
  private final BrokerId self;
  private final ImagePublisher images;

  /** Null while the controller runs on another node. */
  private volatile @Nullable ActorRef<BrokerFailureDetector.Command> detector;

  /** The epochs of the brokers that have sent nothing since they crashed, for a new controller. */
  private final Map<BrokerId, Long> crashes = new ConcurrentHashMap<>();

  public HeartbeatReceiver(BrokerId self, ImagePublisher images) {
    this.self = self;
    this.images = images;
  }

  /** Handles a heartbeat; must not block. */
  public void receive(SessionHeartbeat heartbeat, Consumer<HeartbeatResponse> responses) {
    crashes.remove(heartbeat.broker());
    ActorRef<BrokerFailureDetector.Command> here = detector;
    if (here == null) {
      responses.accept(response(heartbeat, null));
    } else {
      here.tell(new BrokerFailureDetector.HeartbeatReceived(heartbeat, responses));
    }
  }

  HeartbeatResponse response(
      SessionHeartbeat heartbeat, HeartbeatResponse.@Nullable FromController controller) {
    return new HeartbeatResponse(
        heartbeat.number(),
        VoterStatus.of(self, images.current(), heartbeat.broker(), heartbeat.brokerEpoch()),
        controller);
  }

  /** A broker has crashed, see {@link BrokerLivenessListener#crashed}; must not block. */
  public void crashed(BrokerId broker, long brokerEpoch) {
    crashes.put(broker, brokerEpoch);
    ActorRef<BrokerFailureDetector.Command> here = detector;
    if (here != null) {
      here.tell(new BrokerFailureDetector.BrokerCrashed(broker, brokerEpoch));
    }
  }

  /** The controller has started on this node. */
  void open(ActorRef<BrokerFailureDetector.Command> detectorOfController) {
    detector = detectorOfController;
    // Older reports may be false alarms, which a node without heartbeats never finds out.
    BrokerId predecessor = images.current().controllerId();
    Long epoch = predecessor == null ? null : crashes.get(predecessor);
    if (predecessor != null && epoch != null) {
      detectorOfController.tell(new BrokerFailureDetector.BrokerCrashed(predecessor, epoch));
    }
  }

  /** The controller has stopped on this node. */
  void close() {
    detector = null;
  }
}
