package dev.ritsem.broker.metadata.voter;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.quorum.Voter;
import java.util.List;

/** A request to the controller about the voters. */
public sealed interface VotersRequest<R> extends ControllerRequest<R> {
  /**
   * Names other voters. Only {@code liveness.VoterChanges} knows when that is safe, so other
   * components request {@link dev.ritsem.broker.metadata.controller.ChangeVoters}. The response is
   * their number.
   *
   * @param voters all of them
   */
  record NameVoters(List<Voter> voters) implements VotersRequest<Integer> {
    public NameVoters {
      voters = List.copyOf(voters);
    }
  }
}
