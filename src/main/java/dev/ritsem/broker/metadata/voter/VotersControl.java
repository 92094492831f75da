package dev.ritsem.broker.metadata.voter;

import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.voter.VotersRequest.NameVoters;
import java.util.List;

/** The controller's decisions about the voters. */
public final class VotersControl implements SubjectControl {
  @Override
  public void register(Decisions decisions) {
    decisions.on(NameVoters.class, VotersControl::name);
  }

  private static ControllerResult<Integer> name(ClusterImage image, NameVoters request) {
    if (request.voters().isEmpty()) {
      throw WireException.invalidRequest("A cluster needs at least one voter");
    }
    boolean same = request.voters().equals(image.get(VotersImage.PART).voters());
    return new ControllerResult<>(
        same ? List.of() : List.of(new VotersChanged(request.voters())), request.voters().size());
  }
}
