package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokersImage;
import dev.ritsem.broker.metadata.broker.NodeRoom;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which brokers the controller fences. A fenced broker is unfenced when its heartbeats
 * return. A broker is fenced
 *
 * <ul>
 *   <li>when no heartbeat arrives for the session time;
 *   <li>when its heartbeats show that it does not receive the responses. Such a broker cannot
 *       follow the metadata, and its lease ends by itself;
 *   <li>at once, when its process has ended. Late heartbeats do not count for a session; later ones
 *       show that it was a false alarm;
 *   <li>at once, when the cluster has removed its member. A member that is only unreachable is not
 *       fenced while it sends heartbeats.
 * </ul>
 *
 * <p>A new controller gives each broker a full session, except those without a reachable member.
 * Time in which this process was paused does not count.
 *
 * <p>If the heartbeats of all other nodes stop while several of their members stay reachable, it is
 * this node's port that is cut off. Then no broker is fenced for its silence: see {@link #isDeaf}.
 * A single silent broker may be at fault itself, so it must also say that the voters respond to it.
 */
final class BrokerFailureDetectorCore {
  /** The number of removed members whose late heartbeats are ignored. */
  private static final int REMOVED_REMEMBERED = 1_000;

  /** The heartbeats that an unreachable member may miss after the start of a controller. */
  private static final int SILENT_HEARTBEATS = 2;

  /**
   * The additional time, in heartbeats, for a broker that receives no responses. A confirmation
   * takes two heartbeats, so a broker that receives responses before its lease expires is in time.
   */
  private static final int UNCONFIRMED_HEARTBEATS = 2;

  /** The time beyond a session after which a controller without any heartbeat moves. */
  private static final int DEAF_HEARTBEATS = 3;

  /** After this number of missed checks this process was paused. */
  private static final int MISSED_CHECKS = 3;

  private final long sessionNanos;
  private final long heartbeatNanos;
  private final long checkNanos;
  private final long controller;

  /** The sessions of the registered brokers, each for the registered epoch. */
  private final Map<BrokerId, Session> sessions = new TreeMap<>();

  /** Registrations whose processes have ended. */
  private final Map<BrokerId, Crash> crashes = new HashMap<>();

  /** When each broker last sent a {@link HeartbeatUnanswered}, if no heartbeat has followed. */
  private final Map<BrokerId, Long> missedAt = new HashMap<>();

  private final Map<BrokerId, Progress> progress = new HashMap<>();
  private final Map<Long, Member> members = new HashMap<>();
  private final Set<Long> removed = new LinkedHashSet<>();

  private ClusterImage image = ClusterImage.EMPTY;
  private long lastCheckAt;
  private @Nullable Long replaceableMember;

  /** The node of the controller before this one. If it is unreachable, it has long been silent. */
  private @Nullable BrokerId predecessor;

  /** What follows from a heartbeat. */
  enum Verdict {
    /** The image has the response. */
    RESPOND,
    /** The controller must decide. */
    DECIDE,
    /**
     * It does not count: it is from a removed member or an ended process, or the broker is being
     * fenced.
     */
    IGNORE,
    /** The broker has a newer image, so another controller has replaced this one. */
    SUPERSEDED
  }

  /**
   * What the controller needs to know about brokers.
   *
   * @param alive the available brokers: their member is in the cluster, and they sent a heartbeat
   *     within the session time. Their ids cannot be registered by another broker
   * @param followed the version of the metadata that all active brokers have
   * @param progress of the registered brokers that have sent a heartbeat
   */
  record Brokers(Set<BrokerId> alive, long followed, Map<BrokerId, Progress> progress) {
    Brokers {
      progress = Map.copyOf(progress);
      alive = Set.copyOf(alive);
    }

    Optional<NodeRoom> roomOf(BrokerId broker) {
      return Optional.ofNullable(progress.get(broker)).map(Progress::room);
    }
  }

  /**
   * How far a broker had followed the metadata, and what room it had, at its newest heartbeat.
   *
   * @param version of the broker's metadata
   * @param newestVersion of the controller's metadata
   * @param caughtUpAt the last time at which it had the controller's version; null if never
   * @param room see {@link BrokerCondition}
   */
  record Progress(
      long version, long newestVersion, long at, @Nullable Long caughtUpAt, NodeRoom room) {
    private static Progress after(
        @Nullable Progress before, SessionHeartbeat heartbeat, long newestVersion, long now) {
      long version = heartbeat.imageVersion();
      Long caughtUpAt = before == null ? null : before.caughtUpAt;
      if (version >= newestVersion) {
        caughtUpAt = now;
      } else if (before != null && version >= before.newestVersion) {
        caughtUpAt = before.at;
      }
      return new Progress(version, newestVersion, now, caughtUpAt, heartbeat.condition().room());
    }
  }

  /** A registration to be fenced. */
  record Fence(BrokerId broker, long brokerEpoch, String reason) {}

  private record Member(BrokerId broker, boolean reachable) {}

  private record Crash(long brokerEpoch, long at) {}

  /**
   * The session of one registration.
   *
   * @param member the uid in the newest heartbeat; null before the first one
   * @param heartbeatAt when the newest heartbeat arrived; before the first one, when the session
   *     began
   * @param confirmedAt the send time of the newest response that the broker has confirmed
   * @param confirmed whether the broker has confirmed a response of this controller
   * @param imageVersion of the broker's metadata at the newest heartbeat
   * @param transferredBy the version of the image in which a stopping broker leads nothing that
   *     another one could lead; null before
   * @param fencingSince when fencing was requested; null if it was not, or is complete
   */
  private record Session(
      long brokerEpoch,
      @Nullable Long member,
      long heartbeatAt,
      long confirmedAt,
      boolean confirmed,
      long imageVersion,
      @Nullable Long transferredBy,
      @Nullable Long fencingSince) {
    Session delayed(long nanos) {
      return new Session(
          brokerEpoch,
          member,
          heartbeatAt + nanos,
          confirmedAt + nanos,
          confirmed,
          imageVersion,
          transferredBy,
          fencingSince);
    }

    Session fencing(@Nullable Long since) {
      return new Session(
          brokerEpoch,
          member,
          heartbeatAt,
          confirmedAt,
          confirmed,
          imageVersion,
          transferredBy,
          since);
    }

    Session transferred(long version) {
      return new Session(
          brokerEpoch,
          member,
          heartbeatAt,
          confirmedAt,
          confirmed,
          imageVersion,
          version,
          fencingSince);
    }
  }

  /**
   * @param controller identifies this controller in its responses
   * @param now in nanoseconds, as everywhere here
   */
  BrokerFailureDetectorCore(ClusterTimings timings, long controller, long now) {
    this.sessionNanos = timings.session().toNanos();
    this.heartbeatNanos = timings.heartbeat().toNanos();
    this.checkNanos = checkInterval(timings);
    this.controller = controller;
    this.lastCheckAt = now;
  }

  /** The interval for calls of {@link #due}, in nanoseconds. */
  static long checkInterval(ClusterTimings timings) {
    return timings.session().toNanos() / 20;
  }

  /** A member is in the cluster, or its reachability changed. */
  void member(long uid, BrokerId broker, boolean reachable) {
    if (!removed.contains(uid)) {
      members.put(uid, new Member(broker, reachable));
    }
  }

  /** A member was downed or has left; its uid never comes back. */
  void memberRemoved(long uid) {
    members.remove(uid);
    removed.add(uid);
    if (removed.size() > REMOVED_REMEMBERED) {
      removed.remove(removed.iterator().next());
    }
  }

  /** The process of a registered broker has ended. */
  void crashed(BrokerId broker, long brokerEpoch, long now) {
    crashes.put(broker, new Crash(brokerEpoch, now));
  }

  private boolean hasCrashed(BrokerId broker, long brokerEpoch, long now) {
    Crash crash = crashes.get(broker);
    return crash != null && crash.brokerEpoch() == brokerEpoch && now - crash.at() < sessionNanos;
  }

  /** The controller has committed another image. */
  void imageChanged(ClusterImage next, long now) {
    if (image.version() == 0) {
      predecessor = next.controllerId();
    }
    image = next;
    sessions.keySet().removeIf(id -> BrokersImage.of(next).find(id) == null);
    progress.keySet().retainAll(sessions.keySet());
    missedAt.keySet().retainAll(sessions.keySet());
    crashes.keySet().removeIf(id -> BrokersImage.of(next).find(id) == null);
    for (BrokerRegistration broker : BrokersImage.of(next).byId().values()) {
      Session session = sessions.get(broker.id());
      if (session == null || session.brokerEpoch() != broker.epoch()) {
        sessions.put(
            broker.id(), new Session(broker.epoch(), null, now, now, false, 0, null, null));
      } else if (broker.fenced() && session.fencingSince() != null) {
        sessions.put(broker.id(), session.fencing(null));
      }
    }
  }

  /** The token of a response that is sent now. */
  HeartbeatReplyToken token(long now) {
    return new HeartbeatReplyToken(controller, now);
  }

  /** A heartbeat has arrived. */
  Verdict received(SessionHeartbeat heartbeat, long now) {
    if (removed.contains(heartbeat.memberUid())
        || hasCrashed(heartbeat.broker(), heartbeat.brokerEpoch(), now)) {
      return Verdict.IGNORE;
    }
    // A controller that starts has no image yet.
    boolean superseded = image.version() > 0 && heartbeat.imageVersion() > image.version();
    BrokerId id = heartbeat.broker();
    BrokerRegistration broker = BrokersImage.of(image).find(id);
    Session before = sessions.get(id);
    if (broker == null || before == null || broker.epoch() != heartbeat.brokerEpoch()) {
      return superseded ? Verdict.SUPERSEDED : Verdict.DECIDE;
    }
    HeartbeatReplyToken token = heartbeat.confirmed();
    boolean confirms = false;
    long confirmedAt = before.confirmedAt();
    if (token != null && token.controller() == controller) {
      confirms = true;
      confirmedAt = Math.max(confirmedAt, token.sentAt());
    }
    Session session =
        new Session(
            before.brokerEpoch(),
            heartbeat.memberUid(),
            now,
            confirmedAt,
            before.confirmed() || confirms,
            heartbeat.imageVersion(),
            before.transferredBy(),
            before.fencingSince());
    progress.put(id, Progress.after(progress.get(id), heartbeat, image.version(), now));
    sessions.put(id, session);
    missedAt.remove(id);
    if (superseded) {
      return Verdict.SUPERSEDED;
    }
    if (!broker.fenced() && isBeingFenced(session, now)) {
      // The image does not contain the fencing yet.
      return Verdict.IGNORE;
    }
    if (heartbeat.wantsShutdown()) {
      return Verdict.DECIDE;
    }
    boolean receives = session.confirmed() && now - confirmedAt <= sessionNanos;
    return broker.fenced() && heartbeat.ready() && receives ? Verdict.DECIDE : Verdict.RESPOND;
  }

  /** A heartbeat has reached a majority of the voters, but perhaps not this node. */
  void missed(HeartbeatUnanswered notice, long now) {
    Session session = sessions.get(notice.broker());
    if (session != null && session.brokerEpoch() == notice.brokerEpoch()) {
      missedAt.put(notice.broker(), now);
    }
  }

  /**
   * The registrations to be fenced now. One is returned again only if it is not fenced a session
   * later.
   */
  List<Fence> due(long now) {
    long late = now - lastCheckAt - checkNanos;
    lastCheckAt = now;
    if (late > checkNanos * MISSED_CHECKS) {
      sessions.replaceAll((id, session) -> session.delayed(late));
    }
    boolean isSpared = hearsNoOtherNode(now, sessionNanos - heartbeatNanos * SILENT_HEARTBEATS);
    List<Fence> due = new ArrayList<>();
    for (Map.Entry<BrokerId, Session> entry : sessions.entrySet()) {
      Session session = entry.getValue();
      if (!BrokersImage.of(image).isActive(entry.getKey())
          || isBeingFenced(session, now)
          || isSpared) {
        continue;
      }
      String reason = reason(entry.getKey(), session, now);
      if (reason != null) {
        due.add(new Fence(entry.getKey(), session.brokerEpoch(), reason));
        entry.setValue(session.fencing(now));
      }
    }
    return due;
  }

  /**
   * The node of this controller, if another voter could take over. Without it, no silence is blamed
   * on this node.
   */
  void replaceableOn(long memberUid) {
    replaceableMember = memberUid;
  }

  /** Whether the controller should move, because by now silent members would be unreachable. */
  boolean isDeaf(long now) {
    return hearsNoOtherNode(now, sessionNanos + DEAF_HEARTBEATS * heartbeatNanos);
  }

  private boolean hearsNoOtherNode(long now, long nanos) {
    Long own = replaceableMember;
    if (own == null) {
      return false;
    }
    int silent = 0;
    boolean isHeardElsewhere = false;
    for (Map.Entry<BrokerId, Session> entry : sessions.entrySet()) {
      Session session = entry.getValue();
      Long uid = memberOf(entry.getKey(), session);
      if (!BrokersImage.of(image).isActive(entry.getKey()) || own.equals(uid)) {
        continue;
      }
      if (now - session.heartbeatAt() <= nanos) {
        return false;
      }
      Member member = members.get(uid);
      // A failed node would be silent anyway, so it says nothing about this node's port.
      if (member != null
          && member.reachable()
          && !hasCrashed(entry.getKey(), session.brokerEpoch(), now)) {
        silent++;
        Long missed = missedAt.get(entry.getKey());
        isHeardElsewhere |= missed != null && now - missed <= sessionNanos;
      }
    }
    return silent > 1 || isHeardElsewhere;
  }

  /** Before the first heartbeat, only the registration tells a silent process from a new one. */
  private @Nullable Long memberOf(BrokerId id, Session session) {
    BrokerRegistration broker = BrokersImage.of(image).find(id);
    return session.member() != null || broker == null
        ? session.member()
        : (Long) broker.memberUid();
  }

  /**
   * A stopping broker leads nothing that another broker could lead.
   *
   * @param version of the image that shows this
   * @return whether it can stop: all other brokers have that image, so they send no clients to it
   */
  boolean mayStop(BrokerId leaving, long version) {
    Session session = sessions.get(leaving);
    if (session == null) {
      return true;
    }
    Long first = session.transferredBy();
    long transferredBy = first == null ? version : first;
    if (first == null) {
      sessions.put(leaving, session.transferred(version));
    }
    return sessions.entrySet().stream()
        .filter(entry ->
            !entry.getKey().equals(leaving) && BrokersImage.of(image).isActive(entry.getKey()))
        .allMatch(entry -> entry.getValue().imageVersion() >= transferredBy);
  }

  Brokers brokers(long now) {
    long followed =
        sessions.entrySet().stream()
            .filter(entry -> BrokersImage.of(image).isActive(entry.getKey()))
            .mapToLong(entry -> entry.getValue().imageVersion())
            .min()
            .orElse(image.version());
    return new Brokers(alive(now), followed, progress);
  }

  private Set<BrokerId> alive(long now) {
    Set<BrokerId> alive = new TreeSet<>();
    sessions.forEach((id, session) -> {
      boolean here = session.member() != null && members.containsKey(session.member());
      boolean crashed = hasCrashed(id, session.brokerEpoch(), now);
      if (here && !crashed && now - session.heartbeatAt() <= sessionNanos) {
        alive.add(id);
      }
    });
    return alive;
  }

  private boolean isBeingFenced(Session session, long now) {
    Long fencingSince = session.fencingSince();
    return fencingSince != null && now - fencingSince < sessionNanos;
  }

  private @Nullable String reason(BrokerId id, Session session, long now) {
    if (hasCrashed(id, session.brokerEpoch(), now)) {
      return "its process has exited";
    }
    Long member = session.member();
    if (member != null && removed.contains(member)) {
      return "its node was removed from the cluster";
    }
    if (member == null) {
      List<Member> known = members.values().stream().filter(m -> m.broker().equals(id)).toList();
      if (known.isEmpty()) {
        return "its node is not a cluster member";
      }
      boolean silent =
          id.equals(predecessor)
              || now - session.heartbeatAt() > SILENT_HEARTBEATS * heartbeatNanos;
      if (silent && known.stream().noneMatch(Member::reachable)) {
        return "its node is unreachable and sends no heartbeats";
      }
    }
    if (now - session.heartbeatAt() > sessionNanos) {
      return "no heartbeat for " + (now - session.heartbeatAt()) / 1_000_000 + " ms";
    }
    if (now - session.confirmedAt() > sessionNanos + UNCONFIRMED_HEARTBEATS * heartbeatNanos) {
      return "it received no response for " + (now - session.confirmedAt()) / 1_000_000 + " ms";
    }
    return null;
  }
}
