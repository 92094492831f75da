package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The status of the quorum as its writer knows it. Other nodes know only the voters' ids.
 *
 * @param leader the writer's node; null if it is unknown here
 * @param epoch the writer's epoch; 0 before the first one
 * @param committedEnd index after the last committed entry
 * @param members the ids in the voter set, ordered; empty if it is unknown here
 * @param voters the members of the voter set and other nodes that get the entries, ordered by id
 * @param observers the running brokers that keep no journal, ordered by id
 */
public record QuorumStatus(
    @Nullable BrokerId leader,
    int epoch,
    long committedEnd,
    List<BrokerId> members,
    List<VoterStatus> voters,
    List<ObserverStatus> observers) {
  public QuorumStatus {
    observers = List.copyOf(observers);
    members = List.copyOf(members);
    voters = List.copyOf(voters);
  }

  public QuorumStatus(
      @Nullable BrokerId leader,
      int epoch,
      long committedEnd,
      List<BrokerId> members,
      List<VoterStatus> voters) {
    this(leader, epoch, committedEnd, members, voters, List.of());
  }

  /** The same status with those of the brokers that keep no journal. */
  public QuorumStatus withObservers(List<ObserverStatus> brokers) {
    return new QuorumStatus(
        leader,
        epoch,
        committedEnd,
        members,
        voters,
        brokers.stream()
            .filter(broker -> voters.stream().noneMatch(voter -> voter.id().equals(broker.id())))
            .toList());
  }

  /**
   * The status of a voter.
   *
   * @param incarnation identifies the voter's disk; null if unknown
   * @param counted whether it counts towards a majority; a voter that lost its disk does not until
   *     it has caught up, and one outside of the voter set does not until it is added
   * @param endIndex index after the last entry that it is known to have; -1 if unknown
   * @param lastResponseMs time of its last response, in milliseconds since the epoch; -1 for never
   * @param lastCaughtUpMs time at which it last had all entries, in milliseconds since the epoch;
   *     -1 for never
   */
  public record VoterStatus(
      BrokerId id,
      @Nullable UUID incarnation,
      boolean counted,
      long endIndex,
      long lastResponseMs,
      long lastCaughtUpMs) {}
}
