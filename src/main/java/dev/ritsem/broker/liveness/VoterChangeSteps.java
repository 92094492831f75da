package dev.ritsem.broker.liveness;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.quorum.Voter;
import dev.ritsem.broker.metadata.quorum.VoterChange;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The order of steps in which voters change. There are two sets: the named voters, on which leases
 * and memberships depend, and the members of the journal's voter set, which commit. Each step
 * changes one of them by one voter, and the sets differ by one at most. So each majority of one
 * overlaps with each majority of the other, also if the controller ends between two steps.
 *
 * <p>A new voter is named first: then it gets the entries, and can become a member when it has
 * them. A voter that leaves is first taken out of the members.
 */
final class VoterChangeSteps {
  private VoterChangeSteps() {}

  /** What to do next. */
  sealed interface Step {}

  /** Name these voters. */
  record Name(List<Voter> voters) implements Step {}

  /** Change the members as requested. */
  record ChangeMembers(VoterChange change) implements Step {}

  /** The change is complete. */
  record Done() implements Step {}

  /**
   * The next step.
   *
   * @param members of the journal's voter set
   * @param change that is requested; null if only an unfinished one has to be completed or undone
   * @param candidate the node to add, with its address; null if none is added
   */
  static Step next(
      List<Voter> named,
      Collection<BrokerId> members,
      @Nullable VoterChange change,
      @Nullable Voter candidate) {
    Optional<Voter> unfinished =
        named.stream().filter(voter -> !members.contains(voter.id())).findFirst();
    boolean isWanted =
        change != null
            && change.added()
            && unfinished.filter(voter -> voter.id().equals(change.voter())).isPresent();
    if (unfinished.isPresent() && !isWanted) {
      return new Name(named.stream().filter(voter -> !voter.equals(unfinished.get())).toList());
    }
    if (change == null) {
      return new Done();
    }
    if (candidate != null && change.added() && !members.contains(change.voter()) && !isWanted) {
      return new Name(Stream.concat(named.stream(), Stream.of(candidate)).toList());
    }
    return new ChangeMembers(change);
  }
}
