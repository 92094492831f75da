package dev.ritsem.broker.metadata.access;

import dev.ritsem.broker.metadata.controller.ControllerRequest;
import java.util.List;

/** A request to the controller about ACLs. */
public sealed interface AclRequest<R> extends ControllerRequest<R> {
  /** Creates ACLs. The response is the number of those that did not exist. */
  record CreateAclRecords(List<AclRecord> acls) implements AclRequest<Integer> {}

  /** Deletes the ACLs that match a filter. The response has one result per filter, in order. */
  record DeleteAclRecords(List<AclFilter> filters) implements AclRequest<List<AclDeletion>> {}
}
