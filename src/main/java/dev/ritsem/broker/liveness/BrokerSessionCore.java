package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a broker registers, sends heartbeats and asks to be fenced. Its states:
 *
 * <pre>
 *   REGISTERING --registered--> ACTIVE --leave--> LEAVING --may stop--> FENCING --fenced--> LEFT
 *        ^                        |                  |
 *        +---- forgotten ---------+------------------+        REGISTERING --refused--> FAILED
 * </pre>
 *
 * Each request is repeated until the controller responds; late and repeated responses have no
 * effect.
 */
final class BrokerSessionCore {
  private static final long MS = 1_000_000L;
  private static final long REGISTER_AGAIN_MIN = 100 * MS;
  private static final long REGISTER_AGAIN_MAX = 1_000 * MS;

  /** The heartbeat interval while the broker waits for a decision of the controller. */
  private static final long EAGER = 50 * MS;

  /**
   * The heartbeat interval of a fenced or stopping broker while no response arrives: a voter that
   * starts does not accept connections yet.
   */
  private static final long UNANSWERED = 100 * MS;

  /** The number of sessions after which an earlier incarnation with this id must have ended. */
  private static final int DUPLICATE_SESSIONS = 4;

  /** Responses to a registration after which it is not repeated. */
  private static final Set<ErrorCode> FINAL_REFUSALS =
      Set.of(
          ErrorCode.INCONSISTENT_CLUSTER_ID,
          ErrorCode.INVALID_REGISTRATION,
          ErrorCode.UNSUPPORTED_VERSION);

  /** Responses to a heartbeat after which the broker registers again. */
  private static final Set<ErrorCode> FORGOTTEN =
      Set.of(ErrorCode.STALE_BROKER_EPOCH, ErrorCode.BROKER_ID_NOT_REGISTERED);

  private final BrokerId self;
  private final long heartbeatNanos;
  private final long duplicateNanos;

  private State state = State.REGISTERING;
  private long dueAt;
  private long registerAgain = REGISTER_AGAIN_MIN;
  private @Nullable Long duplicateSince;
  private @Nullable WireException failure;

  /** -1 before the first registration. */
  private long brokerEpoch = -1;

  private boolean ready;
  private boolean leaving;

  /** Whether the controller's newest response allows this broker to lead. */
  private boolean active;

  /** The number of the newest heartbeat. */
  private long number;

  /** The newest heartbeat to which the controller has responded. */
  private long respondedNumber;

  private @Nullable HeartbeatReplyToken confirmed;

  enum State {
    REGISTERING,
    ACTIVE,
    LEAVING,
    FENCING,
    LEFT,
    FAILED
  }

  /** A request that is due. */
  enum Due {
    REGISTER,
    HEARTBEAT,
    FENCE
  }

  BrokerSessionCore(BrokerId self, ClusterTimings timings, long now) {
    this.self = self;
    this.heartbeatNanos = timings.heartbeat().toNanos();
    this.duplicateNanos = timings.session().toNanos() * DUPLICATE_SESSIONS;
    this.dueAt = now;
  }

  State state() {
    return state;
  }

  /** Why the controller ended the session; null if it did not. */
  @Nullable WireException failure() {
    return failure;
  }

  long brokerEpoch() {
    return brokerEpoch;
  }

  boolean isReady() {
    return ready;
  }

  boolean isLeaving() {
    return leaving;
  }

  /** Whether the controller allows this incarnation to lead. */
  boolean isActive() {
    return active;
  }

  /** Whether the controller has responded to this heartbeat or a later one. */
  boolean hasResponseTo(long heartbeat) {
    return respondedNumber >= heartbeat;
  }

  /** The token for the next heartbeat. */
  @Nullable HeartbeatReplyToken confirmed() {
    return confirmed;
  }

  /** The number of the newest heartbeat that {@link #next} returned. */
  long number() {
    return number;
  }

  /** When the next request is due; null if never. */
  @Nullable Long dueAt() {
    return state == State.LEFT || state == State.FAILED ? null : Long.valueOf(dueAt);
  }

  /** The request that is due now, or null. The caller sends it. */
  @Nullable Due next(long now) {
    if (dueAt() == null || now - dueAt < 0) {
      return null;
    }
    return switch (state) {
      case REGISTERING -> {
        dueAt = now + registerAgain;
        registerAgain = Math.min(2 * registerAgain, REGISTER_AGAIN_MAX);
        yield Due.REGISTER;
      }
      case ACTIVE, LEAVING -> {
        dueAt = now + (active && !leaving ? heartbeatNanos : Math.min(heartbeatNanos, UNANSWERED));
        number++;
        yield Due.HEARTBEAT;
      }
      case FENCING -> {
        dueAt = now + heartbeatNanos;
        yield Due.FENCE;
      }
      case LEFT, FAILED -> null;
    };
  }

  /** The next heartbeat is due now. */
  void sendHeartbeatNow(long now) {
    if (state == State.ACTIVE || state == State.LEAVING) {
      dueAt = now;
    }
  }

  void registered(long epoch, long now) {
    if (state != State.REGISTERING) {
      return;
    }
    brokerEpoch = epoch;
    state = leaving ? State.LEAVING : State.ACTIVE;
    registerAgain = REGISTER_AGAIN_MIN;
    duplicateSince = null;
    dueAt = now;
  }

  /** The controller rejected the registration, or its result is unknown. */
  void refused(ErrorCode error, String message, long now) {
    if (state != State.REGISTERING) {
      return;
    }
    if (FINAL_REFUSALS.contains(error)) {
      fail(error, message);
    } else if (error == ErrorCode.DUPLICATE_BROKER_REGISTRATION) {
      Long since = duplicateSince;
      if (since == null) {
        duplicateSince = now;
      } else if (now - since > duplicateNanos) {
        fail(
            error,
            "node.id %s is in use by another live broker in this cluster: give this node"
                    .formatted(self)
                + " a unique id, or stop the other broker");
      }
    }
  }

  /**
   * The controller has responded to a heartbeat.
   *
   * @param heartbeat its number
   */
  void responded(long heartbeat, HeartbeatResponse.FromController response, long now) {
    if (heartbeat <= respondedNumber || (state != State.ACTIVE && state != State.LEAVING)) {
      return;
    }
    boolean missedSome = heartbeat > respondedNumber + 1;
    respondedNumber = heartbeat;
    if (FORGOTTEN.contains(response.error())) {
      active = false;
      state = State.REGISTERING;
      registerAgain = REGISTER_AGAIN_MIN;
      dueAt = now;
      return;
    }
    confirmed = response.token();
    if (response.error() != ErrorCode.NONE) {
      return;
    }
    boolean wasActive = active;
    active = !response.fenced();
    if (state == State.LEAVING && response.shouldShutDown()) {
      state = State.FENCING;
      dueAt = now;
    } else if (missedSome) {
      // The controller must know soon that its responses arrive, or it fences this broker.
      dueAt = now;
    } else if ((ready && response.fenced()) || state == State.LEAVING) {
      dueAt = Math.min(dueAt - now, EAGER) + now;
    } else if (!wasActive) {
      dueAt = now + heartbeatNanos;
    }
  }

  /** The broker's logs are open. */
  void ready(long now) {
    ready = true;
    sendHeartbeatNow(now);
  }

  /** The broker wants to stop. */
  void leave(long now) {
    leaving = true;
    if (state == State.ACTIVE) {
      state = State.LEAVING;
      dueAt = now;
    } else if (state == State.REGISTERING) {
      // Without a confirmed registration it leads nothing.
      state = State.LEFT;
    }
  }

  /** The controller has fenced this broker on its request, or does not know it. */
  void fenced() {
    if (state == State.FENCING) {
      active = false;
      state = State.LEFT;
    }
  }

  private void fail(ErrorCode error, String message) {
    state = State.FAILED;
    failure = new WireException(error, message);
  }
}
