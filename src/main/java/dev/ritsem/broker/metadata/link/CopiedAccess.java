package dev.ritsem.broker.metadata.link;

import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.image.PersistentMap;
import dev.ritsem.broker.metadata.link.LinkEvent.AccessCopied;
import dev.ritsem.broker.metadata.link.LinkEvent.AccessReleased;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The ACLs and client quotas that links have created, each with the name of its link. A link
 * changes and deletes only its own.
 */
public record CopiedAccess(
    PersistentMap<AclRecord, AccessCopied> acls, PersistentMap<QuotaEntity, AccessCopied> quotas) {
  static final CopiedAccess NONE = new CopiedAccess(PersistentMap.empty(), PersistentMap.empty());

  static CopiedAccess of(List<AccessCopied> entries) {
    CopiedAccess all = NONE;
    for (AccessCopied entry : entries) {
      all = all.with(entry);
    }
    return all;
  }

  Stream<AccessCopied> all() {
    return Stream.concat(acls.values().stream(), quotas.values().stream());
  }

  /** All that one link has created. */
  public Stream<AccessCopied> by(String link) {
    return all().filter(one -> one.link().equals(link));
  }

  public boolean isBy(String link, AclRecord acl) {
    return isBy(link, acls.get(acl));
  }

  public boolean isBy(String link, QuotaEntity entity) {
    return isBy(link, quotas.get(entity));
  }

  private static boolean isBy(String link, @Nullable AccessCopied one) {
    return one != null && one.link().equals(link);
  }

  CopiedAccess with(AccessCopied one) {
    return new CopiedAccess(
        one.acl() == null ? acls : acls.put(one.acl(), one),
        one.quota() == null ? quotas : quotas.put(one.quota(), one));
  }

  CopiedAccess without(AccessReleased one) {
    return new CopiedAccess(
        one.acl() == null ? acls : acls.remove(one.acl()),
        one.quota() == null ? quotas : quotas.remove(one.quota()));
  }

  CopiedAccess without(String link) {
    return of(all().filter(one -> !one.link().equals(link)).toList());
  }
}
