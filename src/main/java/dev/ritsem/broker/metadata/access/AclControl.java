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
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The controller's decisions about ACLs. An ACL that exists is not created again. */
public final class AclControl implements SubjectControl {
  /** Of filters with ACLs, in one deletion. Other requests wait meanwhile. */
  private static final long COMPARISONS_MAX = 10_000_000;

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
    Set<AclRecord> deleted = new LinkedHashSet<>();
    List<AclDeletion> results = new ArrayList<>();
    long compared = 0;
    // An ACL counts for each filter that matches it, because each result lists it.
    int matches = 0;
    for (AclFilter filter : filters) {
      Collection<AclRecord> candidates = AclsImage.of(image).candidatesFor(filter);
      compared += candidates.size();
      if (compared > COMPARISONS_MAX) {
        throw RequestLimits.excessive();
      }
      List<AclRecord> matching = candidates.stream().filter(filter::matches).toList();
      if (matches + matching.size() > RequestLimits.EVENTS_MAX) {
        results.add(new AclDeletion(ErrorCode.INVALID_REQUEST, List.of()));
        continue;
      }
      matches += matching.size();
      deleted.addAll(matching);
      results.add(new AclDeletion(ErrorCode.NONE, matching));
    }
    return new ControllerResult<>(
        deleted.stream().<MetadataEvent>map(AclDeleted::new).toList(), results);
  }
}
