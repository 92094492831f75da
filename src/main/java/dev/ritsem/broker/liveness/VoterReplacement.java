package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.config.Setting;
import dev.ritsem.broker.metadata.quorum.QuorumStatus;
import dev.ritsem.broker.metadata.quorum.QuorumStatus.VoterStatus;
import dev.ritsem.broker.metadata.quorum.VoterChange;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a cluster with too few voters gets another one, and when another node takes the
 * place of a lost voter. The successor is added first, and then the lost one is removed. Each step
 * follows from the state of the quorum, so the next controller continues. An old voter that returns
 * is a node like others.
 *
 * <p>Nothing changes while a voter is silent that is not lost yet: it may be restarting, and then a
 * majority depends on each of the others.
 */
final class VoterReplacement {
  /** Below it, a silent voter could be one between two heartbeats. */
  private static final Duration LOST_AFTER_MIN = Duration.ofSeconds(10);

  static final Setting<Long> LOST_VOTER_MS =
      Setting.ofLong("ritsem.cluster.lost.voter.ms", Duration.ofMinutes(15).toMillis())
          .rule("0, or at least 10000", ms -> ms == 0 || ms >= LOST_AFTER_MIN.toMillis())
          .documentation(
              "How long a voter may be down before another node with the controller role replaces"
                  + " it in the quorum; 0 disables replacement. Use the same value on all nodes.")
          .build();

  /** How often the status of the quorum is checked. */
  static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  /**
   * What one check can add to a voter's silence. A clock that jumps, or a process that was stopped
   * for a while, makes all voters look silent for one check only.
   */
  private static final Duration OBSERVED_MAX = CHECK_INTERVAL.multipliedBy(3);

  /** Longer than between two heartbeats of the quorum. */
  private static final Duration PRESENT = Duration.ofSeconds(8);

  private static final UUID NO_DIRECTORY = new UUID(0, 0);

  private final Duration lostAfter;
  private final int votersMin;
  private final VoterAttempts attempts = new VoterAttempts();

  /** How long each voter was silent without a break, as observed here. */
  private Map<BrokerId, Duration> silences = Map.of();

  private long checkedAt;

  /**
   * @param nanoTime now; what was before is not known
   */
  VoterReplacement(VoterPolicy policy, long nanoTime) {
    this.lostAfter = policy.lostAfter();
    this.votersMin = policy.votersMin();
    this.checkedAt = nanoTime;
  }

  /**
   * What to do about lost voters.
   *
   * @param change null if something has to happen first
   * @param reason for the log: the lost voter, and what follows or is missing
   */
  record Decision(@Nullable VoterChange change, String reason) {}

  boolean isEnabled(int voters) {
    return !lostAfter.isZero() || voters < votersMin;
  }

  /**
   * Checks the quorum; called every {@link #CHECK_INTERVAL}.
   *
   * @param status as the writer knows it
   * @param nowMs since the epoch
   * @param candidates nodes that can become voters now
   * @param rack of a node; empty if it has none
   * @return empty if no voter is lost or missing
   */
  Optional<Decision> next(
      QuorumStatus status,
      long nowMs,
      long nanoTime,
      List<BrokerId> candidates,
      Function<BrokerId, String> rack) {
    observe(status, nowMs, nanoTime);
    List<BrokerId> members = status.members();
    if (members.isEmpty()) {
      // This node is not the writer, or not any more.
      return Optional.empty();
    }
    List<VoterStatus> silent =
        status.voters().stream()
            .filter(one -> members.contains(one.id()) && !one.id().equals(status.leader()))
            .filter(one -> silence(one).compareTo(PRESENT) >= 0)
            .toList();
    Optional<VoterStatus> lost = silent.stream().filter(this::isLost).findFirst();
    List<BrokerId> others = successors(members, silent, candidates, rack);
    // Two voters would fail twice as often as one, so growth waits for all of its candidates.
    if (silent.isEmpty()
        && members.size() < votersMin
        && members.size() + others.size() >= votersMin) {
      return attempts.next(others, nanoTime).map(next -> growth(members, next));
    }
    if (lostAfter.isZero() || lost.isEmpty()) {
      attempts.clear();
      return Optional.empty();
    }
    Optional<VoterStatus> unsure = silent.stream().filter(one -> !isLost(one)).findFirst();
    if (unsure.isPresent()) {
      return waiting(lost.get(), "voter %s is not responding either".formatted(unsure.get().id()));
    }
    int present = members.size() - silent.size();
    // An even number of voters survives no more losses than the odd one below it.
    if (members.size() % 2 == 0) {
      return present >= majority(members.size() - 1)
          ? removal(lost.get())
          : waiting(lost.get(), "too few other voters are responding");
    }
    if (present + 1 < majority(members.size() + 1)) {
      return waiting(lost.get(), "too few other voters are responding");
    }

    if (others.isEmpty()) {
      return waiting(lost.get(), "no other node with the controller role is running");
    }
    return attempts
        .next(others, nanoTime)
        .map(successor -> addition(lost.get(), successor))
        .orElseGet(() ->
            waiting(
                lost.get(),
                "nodes %s did not catch up in time and will be retried later".formatted(others)));
  }

  /** The candidates that are no voters, those in racks with few voters first. */
  private static List<BrokerId> successors(
      List<BrokerId> members,
      List<VoterStatus> silent,
      List<BrokerId> candidates,
      Function<BrokerId, String> rack) {
    List<String> racks =
        members.stream()
            .filter(one -> silent.stream().noneMatch(down -> down.id().equals(one)))
            .map(rack)
            .toList();
    return candidates.stream()
        .filter(one -> !members.contains(one))
        .sorted(
            Comparator.<BrokerId>comparingLong(
                    one -> racks.stream().filter(rack.apply(one)::equals).count())
                .thenComparing(one -> one))
        .toList();
  }

  private Decision growth(List<BrokerId> members, BrokerId next) {
    return new Decision(
        new VoterChange(next, NO_DIRECTORY, true),
        "The metadata quorum has %s of %s voters (%s); adding node %s"
            .formatted(members.size(), votersMin, VoterPolicy.VOTERS_MIN, next));
  }

  /** The monotonic clock counts; the response's time only shows that there was one meanwhile. */
  private void observe(QuorumStatus status, long nowMs, long nanoTime) {
    Duration passed = Duration.ofNanos(nanoTime - checkedAt);
    Duration observed = passed.compareTo(OBSERVED_MAX) < 0 ? passed : OBSERVED_MAX;
    Map<BrokerId, Duration> next = new HashMap<>();
    for (VoterStatus voter : status.voters()) {
      Duration longest = silence(voter).plus(observed);
      Duration reported = Duration.ofMillis(Math.max(0, nowMs - voter.lastResponseMs()));
      boolean responded = voter.lastResponseMs() >= 0 && reported.compareTo(longest) < 0;
      next.put(voter.id(), responded ? reported : longest);
    }
    silences = next;
    checkedAt = nanoTime;
  }

  private Duration silence(VoterStatus voter) {
    return silences.getOrDefault(voter.id(), Duration.ZERO);
  }

  private boolean isLost(VoterStatus voter) {
    return silence(voter).compareTo(lostAfter) >= 0;
  }

  private Optional<Decision> removal(VoterStatus lost) {
    UUID directory = Objects.requireNonNullElse(lost.incarnation(), NO_DIRECTORY);
    return Optional.of(
        new Decision(
            new VoterChange(lost.id(), directory, false),
            describe(lost) + "; removing it from the voters"));
  }

  private Optional<Decision> addition(VoterStatus lost, BrokerId successor) {
    return Optional.of(
        new Decision(
            new VoterChange(successor, NO_DIRECTORY, true),
            "%s; adding node %s as a voter in its place".formatted(describe(lost), successor)));
  }

  private Optional<Decision> waiting(VoterStatus lost, String obstacle) {
    return Optional.of(
        new Decision(
            null, "%s, and cannot be replaced yet: %s".formatted(describe(lost), obstacle)));
  }

  private String describe(VoterStatus lost) {
    return String.format(
        Locale.ROOT,
        "Metadata voter %s has not responded for %,d s",
        lost.id(),
        lostAfter.toSeconds());
  }

  private static int majority(int voters) {
    return voters / 2 + 1;
  }
}
