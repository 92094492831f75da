package dev.ritsem.broker.metadata.link;

import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclEvent.AclDeleted;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialRemoved;
import dev.ritsem.broker.metadata.access.ScramEvent.ScramCredentialSet;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.link.LinkEvent.AccessCopied;
import dev.ritsem.broker.metadata.link.LinkEvent.AccessReleased;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyAccess;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyCredentials;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.wire.calls.LinkDefinition;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The controller's decisions about the ACLs, client quotas and credentials that a link copies. A
 * failover can cut the events at any point, so a copy has its owner before it exists, and until it
 * is gone.
 */
final class AccessDecisions {
  private final ClusterImage image;
  private final LinkDefinition link;
  private final CopiedAccess copied;

  /** Throws a WireException unless the link follows its source. */
  AccessDecisions(ClusterImage image, String link) {
    this.image = image;
    this.link = LinksImage.of(image).requireFollowing(link).definition();
    this.copied = LinksImage.of(image).access();
  }

  List<MetadataEvent> of(CopyAccess request) {
    return checked(
        List.of(
            request.revoked().stream()
                .flatMap(acl -> remove(AccessItem.of(acl), new AclDeleted(acl))),
            request.granted().stream().flatMap(this::grant),
            request.quotas().stream().flatMap(this::set)));
  }

  List<MetadataEvent> of(CopyCredentials request) {
    return checked(
        List.of(
            request.removed().stream()
                .flatMap(name ->
                    remove(
                        AccessItem.of(name),
                        new ScramCredentialRemoved(name.user(), name.mechanism()))),
            request.set().stream().flatMap(this::set)));
  }

  private List<MetadataEvent> checked(List<Stream<MetadataEvent>> parts) {
    List<MetadataEvent> events =
        parts.stream().flatMap(some -> some).<MetadataEvent>map(EventWrites::checked).toList();
    RequestLimits.checkEvents(events);
    return link.copiesAccess() ? events : List.of();
  }

  private Stream<MetadataEvent> grant(AclRecord acl) {
    return AclsImage.of(image).contains(acl)
        ? adopt(AccessItem.of(acl))
        : write(AccessItem.of(acl), /* isTaken= */ false, new AclCreated(acl));
  }

  private Stream<MetadataEvent> set(ClientQuota wanted) {
    AccessItem item = AccessItem.of(wanted.entity());
    Map<String, Double> present = ClientQuotasImage.of(image).of(wanted.entity());
    List<String> removed =
        present.keySet().stream().filter(key -> !wanted.values().containsKey(key)).toList();
    ClientQuotasChanged changed =
        new ClientQuotasChanged(wanted.entity(), wanted.values(), removed);
    if (wanted.values().isEmpty()) {
      return remove(item, changed);
    }
    return present.equals(wanted.values()) ? adopt(item) : write(item, !present.isEmpty(), changed);
  }

  private Stream<MetadataEvent> set(ScramRecord wanted) {
    CredentialName name = CredentialName.of(wanted);
    ScramRecord present = name.in(image);
    return wanted.equals(present)
        ? adopt(AccessItem.of(name))
        : write(
            AccessItem.of(name),
            copied.hasOtherCredential(image, link.name(), name.user()),
            new ScramCredentialSet(wanted));
  }

  private Stream<MetadataEvent> adopt(AccessItem item) {
    return copied.isAdoptedBy(link, item)
        ? Stream.of(new AccessCopied(link.name(), item))
        : Stream.empty();
  }

  private Stream<MetadataEvent> write(AccessItem item, boolean isTaken, MetadataEvent change) {
    return isTaken && !copied.isBy(link.name(), item)
        ? Stream.empty()
        : Stream.of(new AccessCopied(link.name(), item), change);
  }

  private Stream<MetadataEvent> remove(AccessItem item, MetadataEvent change) {
    return copied.isBy(link.name(), item)
        ? Stream.of(change, new AccessReleased(item))
        : Stream.empty();
  }
}
