package dev.ritsem.broker.metadata.quorum;

import dev.ritsem.base.BrokerId;
import java.util.List;

/** The failure of a start whose configured voters are not those that wrote the journal. */
public final class DifferentVotersException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  DifferentVotersException(List<BrokerId> written, List<BrokerId> configured) {
    super(
        ("the metadata quorum has the voters %s, but controller.quorum.voters lists"
                + " %s; start this node with the controller.quorum.voters and"
                + " ritsem.cluster.address that it had in the cluster. Use 'ritsem voters' to"
                + " change voters one at a time")
            .formatted(written, configured));
  }
}
