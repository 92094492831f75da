package dev.ritsem.broker.metadata.link;

import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclEvent.AclDeleted;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.controller.EventWrites;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.link.LinkEvent.AccessCopied;
import dev.ritsem.broker.metadata.link.LinkEvent.AccessReleased;
import dev.ritsem.broker.metadata.link.LinkRequest.CopyAccess;
import dev.ritsem.broker.metadata.quota.ClientQuota;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.ClientQuotasImage;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The controller's decisions about the ACLs and client quotas that a link copies. A failover can
 * cut the events at any point, so a copy has its owner before it exists, and until it is gone.
 */
final class AccessDecisions {
  private final ClusterImage image;
  private final String link;
  private final CopiedAccess copied;

  private AccessDecisions(ClusterImage image, String link) {
    this.image = image;
    this.link = link;
    this.copied = LinksImage.of(image).access();
  }

  static List<MetadataEvent> of(ClusterImage image, CopyAccess request) {
    AccessDecisions decisions = new AccessDecisions(image, request.link());
    List<MetadataEvent> events =
        Stream.of(
                request.revoked().stream().flatMap(decisions::revoke),
                request.granted().stream().flatMap(decisions::grant),
                request.quotas().stream().flatMap(decisions::set))
            .flatMap(some -> some)
            .<MetadataEvent>map(EventWrites::checked)
            .toList();
    RequestLimits.checkEvents(events);
    return events;
  }

  private Stream<MetadataEvent> revoke(AclRecord acl) {
    return copied.isBy(link, acl)
        ? Stream.of(new AclDeleted(acl), new AccessReleased(acl, null))
        : Stream.empty();
  }

  private Stream<MetadataEvent> grant(AclRecord acl) {
    return AclsImage.of(image).contains(acl)
        ? Stream.empty()
        : Stream.of(new AccessCopied(link, acl, null), new AclCreated(acl));
  }

  private Stream<MetadataEvent> set(ClientQuota wanted) {
    QuotaEntity entity = wanted.entity();
    Map<String, Double> present = ClientQuotasImage.of(image).of(entity);
    if (!copied.isBy(link, entity) && (!present.isEmpty() || wanted.values().isEmpty())) {
      return Stream.empty();
    }
    List<String> removed =
        present.keySet().stream().filter(key -> !wanted.values().containsKey(key)).toList();
    ClientQuotasChanged changed = new ClientQuotasChanged(entity, wanted.values(), removed);
    return wanted.values().isEmpty()
        ? Stream.of(changed, new AccessReleased(null, entity))
        : Stream.of(new AccessCopied(link, null, entity), changed);
  }
}
