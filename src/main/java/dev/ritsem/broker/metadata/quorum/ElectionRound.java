package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.StoredIndex;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoteResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The votes that a candidate has received for one epoch, and the outcome of its election.
 *
 * <p>Once a majority of the voter set has voted, the newest log among them (by epoch, then index of
 * the last entry) contains every committed entry. That log defines the voter set. If it is empty,
 * all voters must vote before the first voter set is created: a voter that lost its disk also
 * reports an empty log. The same holds after an operator has {@linkplain
 * StoppedVoter#dissolveVoterSet dissolved} the voter set.
 *
 * <p>That argument needs voters that remember what they have confirmed. So the vote of a damaged
 * voter counts only if the newest log is at least as new as the one it had. The vote of a voter on
 * an old copy counts only if all members have voted: then no newer log exists.
 */
final class ElectionRound {

  private final List<BrokerId> voters;
  private final Map<BrokerId, VoteResponse> votes = new HashMap<>();

  /** The end of each voter's log, including entries that it knows to have lost. */
  private final Map<BrokerId, LogEnd> flushed = new HashMap<>();

  private final StoredIndexes stored = new StoredIndexes();

  /**
   * @param voters the named ones; a candidate that is none of them votes, too
   */
  ElectionRound(List<BrokerId> voters) {
    this.voters = voters;
  }

  /**
   * The result of a won election.
   *
   * @param newest the vote of a voter with the newest log, from which the writer reads the rest
   * @param committed the highest commit index that a voter reported
   * @param voterSet the current voter set
   * @param stored what the voters are known to have stored
   */
  record Outcome(
      VoteResponse newest,
      long committed,
      VoterSet voterSet,
      Collection<VoteResponse> votes,
      List<StoredIndex> stored) {}

  void add(VoteResponse vote) {
    add(vote, vote.end());
  }

  /** Adds or replaces the vote of a voter whose log had this end. */
  void add(VoteResponse vote, LogEnd flushedEnd) {
    votes.put(vote.voter().node(), vote);
    flushed.put(vote.voter().node(), flushedEnd);
    stored.addAll(vote.stored());
  }

  /** The voters that have voted and lack entries that they had confirmed, ordered by id. */
  List<BrokerId> incompleteVoters() {
    return votes.values().stream()
        .filter(vote -> vote.end().isBefore(flushedEnd(vote)) || isOldCopy(vote))
        .map(vote -> vote.voter().node())
        .sorted()
        .toList();
  }

  /**
   * The outcome, or null as long as votes are missing.
   *
   * @throws DifferentVotersException if the log's voters differ too much from the named ones
   */
  @Nullable Outcome outcome() {
    if (votes.isEmpty()) {
      return null;
    }
    VoteResponse newest =
        votes.values().stream().max(Comparator.comparing(VoteResponse::end)).orElseThrow();
    VoterSet voterSet = newest.voterSet();
    boolean allKnown =
        haveAllVoted() && flushed.values().stream().noneMatch(newest.end()::isBefore);
    if (newest.lastIndex() == 0 || voterSet.members().isEmpty()) {
      if (!allKnown) {
        return null;
      }
      voterSet = firstVoterSet();
    }
    List<VoteResponse> covered = coveredVotes(voterSet, newest.end());
    boolean trusted =
        covered.stream().filter(vote -> !isOldCopy(vote)).count() >= voterSet.majority();
    boolean decided = trusted || covered.size() == voterSet.members().size();
    // The log of a voter that was removed earlier may be the newest until others have voted.
    if ((decided || allKnown) && !voterSet.fits(voters)) {
      throw new DifferentVotersException(voterSet.ids(), voters);
    }
    if (!decided) {
      return null;
    }
    long committed = votes.values().stream().mapToLong(VoteResponse::committed).max().orElseThrow();
    // If a majority are old copies, they keep their incarnations: no quorum could add new ones.
    return new Outcome(
        newest,
        committed,
        voterSet,
        List.copyOf(votes.values()),
        trusted ? stored.toList() : List.of());
  }

  private VoterSet firstVoterSet() {
    TreeMap<BrokerId, UUID> incarnations = new TreeMap<>();
    votes.forEach((id, vote) -> incarnations.put(id, vote.voter().incarnation()));
    incarnations.keySet().retainAll(voters);
    return VoterSet.of(incarnations);
  }

  private boolean haveAllVoted() {
    return votes.keySet().containsAll(voters);
  }

  /** The votes of the members that have never reported a newer log than this one. */
  private List<VoteResponse> coveredVotes(VoterSet voterSet, LogEnd newest) {
    return votes.values().stream()
        .filter(vote -> voterSet.counts(vote.voter()) && !newest.isBefore(flushedEnd(vote)))
        .toList();
  }

  private boolean isOldCopy(VoteResponse vote) {
    return stored.hasForgotten(vote.voter(), Math.max(vote.lastIndex(), flushedEnd(vote).index()));
  }

  private LogEnd flushedEnd(VoteResponse vote) {
    return flushed.getOrDefault(vote.voter().node(), vote.end());
  }
}
