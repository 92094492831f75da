package dev.ritsem.broker.metadata.access;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.util.List;

/** A request to the controller about SCRAM credentials. */
public sealed interface ScramRequest<R> extends ControllerRequest<R> {
  /** Creates, replaces and removes credentials. */
  record AlterScramCredentials(List<ScramAlteration> alterations)
      implements ScramRequest<List<ScramResult>> {}

  /**
   * Creates credentials if the cluster has none. The result is empty if it has one.
   *
   * @param others besides the first one
   */
  record CreateFirstScramCredential(ScramRecord credential, List<ScramRecord> others)
      implements ScramRequest<List<ScramResult>> {}
}
