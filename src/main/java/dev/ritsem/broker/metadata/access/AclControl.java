package dev.ritsem.broker.metadata.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclEvent.AclDeleted;
import dev.ritsem.broker.metadata.access.AclRequest.CreateAclRecords;
import dev.ritsem.broker.metadata.access.AclRequest.DeleteAclRecords;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.Decisions;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.controller.SubjectControl;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The controller's decisions about ACLs. An ACL that exists is not created again. */
public final class AclControl implements SubjectControl {
  @Override
  public void register(Decisions decisions) {
    decisions.on(CreateAclRecords.class, (image, request) -> create(image, request.acls()));
    decisions.on(DeleteAclRecords.class, (image, request) -> delete(image, request.filters()));
  }

  private static ControllerResult<Integer> create(ClusterImage image, List<AclRecord> acls) {
    RequestLimits.checkText(
        acls.stream()
            .mapToLong(
                acl -> acl.resourceName().length() + acl.principal().length() + acl.host().length())
            .sum());
    AclsImage existing = AclsImage.of(image);
    List<MetadataEvent> events = new ArrayList<>();
    for (AclRecord acl : new LinkedHashSet<>(acls)) {
      if (!existing.contains(acl)) {
        events.add(EventWrites.checked(new AclCreated(acl)));
      }
    }
    RequestLimits.checkEvents(events);
    return new ControllerResult<>(events, events.size());
  }

  private static ControllerResult<List<AclDeletion>> delete(
      ClusterImage image, List<AclFilter> filters) {
    Set<MetadataEvent> events = new LinkedHashSet<>();
    List<AclDeletion> results = new ArrayList<>();
    for (AclFilter filter : filters) {
      List<AclRecord> matching =
          AclsImage.of(image).all().stream().filter(filter::matches).toList();
      if (events.size() + matching.size() > RequestLimits.EVENTS_MAX) {
        results.add(new AclDeletion(ErrorCode.INVALID_REQUEST, List.of()));
        continue;
      }
      matching.forEach(acl -> events.add(new AclDeleted(acl)));
      results.add(new AclDeletion(ErrorCode.NONE, matching));
    }
    return new ControllerResult<>(List.copyOf(events), results);
  }
}
