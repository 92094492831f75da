package dev.ritsem.node.internal.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.node.internal.cluster.ClusterSettings.VoterAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The decisions of {@link ClusterFormation}: whether a node joins a cluster, forms a new one or
 * waits. If a voter is already in a cluster, the node joins it. Otherwise the available voter with
 * the lowest id forms a cluster after a majority of all voters has voted for it; of voters that
 * take over Kafka nodes, the one with the newest metadata. Votes are valid for a limited time, in
 * which a voter votes for no other node. A minority of voters never forms a cluster.
 *
 * <p>Two clusters are still possible, for example if a voter restarts and loses its vote. The nodes
 * of the smaller one then restart and join the larger one. The metadata is safe, because each
 * commit needs a majority of the voters.
 *
 * <p>Times are in milliseconds of a monotonic clock.
 */
final class FormationCore {
  private ClusterSettings settings;
  private final KafkaMetadataEnd kafka;
  private final FormationTimings timings;
  private final String incarnation;

  /** The last announcement of each other node. */
  private final Map<BrokerId, ReceivedAnnouncement> announcements = new HashMap<>();

  /**
   * The incarnation in which each voter was last a member of this node's cluster. It cannot join
   * another one, but its announcements outlive its membership.
   */
  private final Map<BrokerId, String> fellowVoters = new HashMap<>();

  /** This voter's vote, possibly for itself; null or expired if there is none. */
  private @Nullable Vote vote;

  /**
   * The votes for this node with the time of the request; valid only while this node votes for
   * itself.
   */
  private final Map<BrokerId, Long> votes = new HashMap<>();

  /** The time of the decision to form or join a cluster, or null. */
  private @Nullable Long formedMs;

  private @Nullable Long joinedMs;

  /** The time of the first decision, or null. */
  private @Nullable Long beganMs;

  /** Since when this node is a member of a cluster, or null. */
  private @Nullable Long memberSinceMs;

  private record ReceivedAnnouncement(NodeAnnouncement announcement, long atMs) {}

  private record Vote(BrokerId candidate, String incarnation, long untilMs) {}

  /**
   * @param kafka how new the metadata are that this node would begin a cluster with
   */
  FormationCore(
      ClusterSettings settings,
      KafkaMetadataEnd kafka,
      String incarnation,
      FormationTimings timings) {
    this.settings = settings;
    this.kafka = kafka;
    this.incarnation = incarnation;
    this.timings = timings;
  }

  /** The voters are these now. */
  void votersAre(List<VoterAddress> voters) {
    if (!voters.equals(settings.voters())) {
      settings = settings.withVoters(voters);
    }
  }

  /** A decision. */
  sealed interface Decision {}

  /** Stay in the current cluster. */
  record Stay() implements Decision {}

  /** Wait for these missing voters or, if there are none, for a response. */
  record Wait(List<VoterAddress> missing) implements Decision {}

  /** Join the cluster of this member. */
  record Join(BrokerId id, NodeAddress member) implements Decision {}

  /** Form a new cluster. */
  record Found() implements Decision {}

  /** Restart to leave this cluster, because another one has more voters. */
  record Restart(NodeAnnouncement seen, int voters) implements Decision {}

  /**
   * The response to a greeting.
   *
   * @param vote whether this voter votes for the node
   * @param refusal why the node cannot join this node's cluster, or null
   */
  record Verdict(boolean vote, @Nullable String refusal) {}

  /** The current announcement of this node. */
  NodeAnnouncement announcement(MembershipView view, @Nullable String clusterId) {
    return new NodeAnnouncement(
        settings.self(),
        incarnation,
        settings.address(),
        clusterId,
        view.member(),
        view.member() ? reachableVoters(view) : 0,
        kafka.epoch(),
        kafka.endOffset());
  }

  /**
   * The time until the next greeting. There may be hundreds of nodes without a vote, and their
   * greetings must not keep the voters from agreeing. So they pause for a share of the time that
   * they have waited, but not so long that the answers expire.
   */
  long greetingPauseMs(long nowMs) {
    long waitedMs = settings.voter() || beganMs == null ? 0 : nowMs - beganMs;
    return Math.max(timings.greetMs(), Math.min(waitedMs / 4, timings.freshMs() / 2));
  }

  /** Whether greetings request votes now. If so, this node votes for itself. */
  boolean requestsVotes(long nowMs, MembershipView view, @Nullable String clusterId) {
    NodeAnnouncement self = announcement(view, clusterId);
    if (!settings.voter()
        || view.member()
        || formedMs != null
        || cluster(nowMs, self).isPresent()) {
      return false;
    }
    boolean first = otherVoters(nowMs, self).noneMatch(other -> other.shouldFoundBefore(self));
    if (availableVoters(nowMs, self).size() < settings.majority()
        || !first
        || hasVotedForAnother(nowMs)) {
      return false;
    }
    vote = new Vote(settings.self(), incarnation, nowMs + timings.voteMs());
    return true;
  }

  /** Handles the greeting of another node. */
  Verdict onGreeting(
      long nowMs,
      MembershipView view,
      @Nullable String clusterId,
      NodeAnnouncement from,
      boolean requestsVote) {
    recordAnnouncement(nowMs, from);
    String refusal = view.member() ? refusal(view, announcement(view, clusterId), from) : null;
    boolean free = settings.voter() && !view.member() && formedMs == null && refusal == null;
    boolean votes =
        requestsVote
            && free
            && isVoter(from) // a voter that was replaced while down still requests votes
            && from.mayShareCluster(announcement(view, clusterId))
            && voteFor(nowMs, announcement(view, clusterId), from);
    return new Verdict(votes, refusal);
  }

  /**
   * Handles a voter's response.
   *
   * @param sentMs send time of the greeting
   */
  void onAnswer(long nowMs, NodeAnnouncement from, boolean votesForThis, long sentMs) {
    recordAnnouncement(nowMs, from);
    if (votesForThis) {
      votes.put(from.id(), sentMs);
    }
  }

  Decision decide(long nowMs, MembershipView view, @Nullable String clusterId) {
    if (beganMs == null) {
      beganMs = nowMs;
    }
    if (view.member()) {
      formedMs = null;
      joinedMs = null;
      if (memberSinceMs == null) {
        memberSinceMs = nowMs;
      }
      view.others().stream()
          .filter(other -> isVoter(other.id()))
          .forEach(voter -> fellowVoters.put(voter.id(), voter.incarnation()));
      // A node that has just joined sees itself in the cluster before it sees the others.
      return nowMs - memberSinceMs < timings.joinMs() ? new Stay() : decideInside(nowMs, view);
    }
    memberSinceMs = null;
    if (formedMs != null) {
      if (nowMs - formedMs < timings.freshMs()) {
        return new Wait(List.of());
      }
      formedMs = null;
    }
    Optional<NodeAnnouncement> member = cluster(nowMs, announcement(view, clusterId));
    if (member.isPresent()) {
      return join(nowMs, member.get());
    }
    joinedMs = null;
    Set<BrokerId> availableVoters = availableVoters(nowMs, announcement(view, clusterId));
    List<VoterAddress> missing =
        settings.voters().stream().filter(voter -> !availableVoters.contains(voter.id())).toList();
    // A missing voter may still run the cluster that these data belong to.
    boolean awaitsSurvivor =
        clusterId != null && !missing.isEmpty() && nowMs - beganMs < timings.survivorMs();
    if (elected(nowMs) && !awaitsSurvivor) {
      formedMs = nowMs;
      votes.clear();
      return new Found();
    }
    return new Wait(missing);
  }

  private Decision join(long nowMs, NodeAnnouncement member) {
    if (joinedMs != null && nowMs - joinedMs < Math.max(timings.joinMs(), greetingPauseMs(nowMs))) {
      return new Wait(List.of());
    }
    joinedMs = nowMs;
    return new Join(member.id(), member.address());
  }

  private Decision decideInside(long nowMs, MembershipView view) {
    // Whether unreachable voters are lost is for the Split Brain Resolver to decide.
    if (votersAmong(view.others().stream()) >= settings.majority()) {
      return new Stay();
    }
    int own = reachableVoters(view);
    return fresh(nowMs)
        // Any other member may just have joined through a node whose gossip has not arrived.
        .filter(this::isVoter)
        .filter(other -> other.member() && !view.contains(other.id(), other.address()))
        .filter(other -> !other.incarnation().equals(fellowVoters.get(other.id())))
        .filter(other ->
            other.voters() > own
                || (other.voters() == own && other.id().compareTo(settings.self()) < 0))
        .max(Comparator.comparingInt(NodeAnnouncement::voters))
        .<Decision>map(other -> new Restart(other, own))
        .orElse(new Stay());
  }

  private boolean elected(long nowMs) {
    boolean votesForItself =
        vote != null
            && vote.candidate().equals(settings.self())
            && vote.incarnation().equals(incarnation)
            && nowMs < vote.untilMs();
    if (!votesForItself) {
      votes.clear();
      return false;
    }
    votes.values().removeIf(askedMs -> nowMs - askedMs >= timings.countedMs());
    long others = votes.keySet().stream().filter(id -> !id.equals(settings.self())).count();
    return others + 1 >= settings.majority();
  }

  private boolean voteFor(long nowMs, NodeAnnouncement self, NodeAnnouncement candidate) {
    if (self.hasNewerMetadataThan(candidate)) {
      return false;
    }
    Vote held = vote;
    boolean over = held == null || nowMs >= held.untilMs();
    boolean same =
        held != null
            && held.candidate().equals(candidate.id())
            && held.incarnation().equals(candidate.incarnation());
    // A node can withdraw its own vote, because only it counts that vote and it drops the others.
    boolean yields =
        held != null
            && held.candidate().equals(settings.self())
            && candidate.shouldFoundBefore(self);
    if (!over && !same && !yields) {
      return false;
    }
    votes.clear();
    vote = new Vote(candidate.id(), candidate.incarnation(), nowMs + timings.voteMs());
    return true;
  }

  private boolean hasVotedForAnother(long nowMs) {
    return vote != null && nowMs < vote.untilMs() && !vote.candidate().equals(settings.self());
  }

  private void recordAnnouncement(long nowMs, NodeAnnouncement from) {
    if (!from.id().equals(settings.self())) {
      announcements.put(from.id(), new ReceivedAnnouncement(from, nowMs));
    }
  }

  /** The reason why a node cannot join this node's cluster, or null. */
  private @Nullable String refusal(
      MembershipView view, NodeAnnouncement self, NodeAnnouncement from) {
    if (!from.mayShareCluster(self)) {
      return "its data directories belong to cluster %s, but this is cluster %s"
          .formatted(from.clusterId(), self.clusterId());
    }
    Optional<NodeAddress> holder =
        from.id().equals(self.id())
            ? Optional.of(self.address())
            : view.others().stream()
                .filter(other -> other.id().equals(from.id()) && other.reachable())
                .map(MembershipView.Member::address)
                .findFirst();
    return holder
        .filter(address -> !address.equals(from.address()))
        .map(address ->
            "node.id %s is already in use by the node at %s".formatted(from.id(), address))
        .orElse(null);
  }

  /**
   * A member of the largest known cluster that this node's data may belong to. The greeting of
   * another cluster can arrive before its refusal.
   */
  private Optional<NodeAnnouncement> cluster(long nowMs, NodeAnnouncement self) {
    return fresh(nowMs)
        .filter(other -> other.member() && other.mayShareCluster(self))
        .max(
            Comparator.comparingInt(NodeAnnouncement::voters)
                .thenComparing(NodeAnnouncement::id, Comparator.reverseOrder()));
  }

  /** The available voters outside any cluster, including this node, which could form one. */
  private Set<BrokerId> availableVoters(long nowMs, NodeAnnouncement self) {
    Set<BrokerId> availableVoters = new HashSet<>();
    otherVoters(nowMs, self).forEach(other -> availableVoters.add(other.id()));
    if (settings.voter()) {
      availableVoters.add(settings.self());
    }
    return availableVoters;
  }

  private Stream<NodeAnnouncement> otherVoters(long nowMs, NodeAnnouncement self) {
    return fresh(nowMs)
        .filter(other -> !other.member() && isVoter(other) && other.mayShareCluster(self));
  }

  private Stream<NodeAnnouncement> fresh(long nowMs) {
    return announcements.values().stream()
        .filter(one -> nowMs - one.atMs() < timings.freshMs())
        .map(ReceivedAnnouncement::announcement);
  }

  private boolean isVoter(NodeAnnouncement other) {
    return settings.voters().stream()
        .anyMatch(
            voter -> voter.id().equals(other.id()) && voter.address().equals(other.address()));
  }

  private boolean isVoter(BrokerId id) {
    return settings.voters().stream().anyMatch(voter -> voter.id().equals(id));
  }

  private int reachableVoters(MembershipView view) {
    return votersAmong(view.others().stream().filter(MembershipView.Member::reachable));
  }

  /** The number of voters among these members and this node. */
  private int votersAmong(Stream<MembershipView.Member> others) {
    // Spare controllers have the role of a voter, too.
    return (int) others.filter(other -> isVoter(other.id())).count() + (settings.voter() ? 1 : 0);
  }
}
