package dev.ritsem.broker.metadata.link;

import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.quota.ClientQuotasChanged;
import dev.ritsem.broker.metadata.quota.QuotaEntity;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a link can copy besides topics: an ACL, the quotas of an entity, or a credential. Exactly
 * one is not null.
 */
public record AccessItem(
    @Nullable AclRecord acl, @Nullable QuotaEntity quota, @Nullable CredentialName credential)
    implements Comparable<AccessItem> {
  private static final Comparator<AccessItem> ORDER =
      Comparator.comparing(
              AccessItem::acl, Comparator.nullsLast(Comparator.<AclRecord>naturalOrder()))
          .thenComparing(
              AccessItem::quota, Comparator.nullsLast(Comparator.<QuotaEntity>naturalOrder()))
          .thenComparing(
              AccessItem::credential,
              Comparator.nullsLast(Comparator.<CredentialName>naturalOrder()));

  public static AccessItem of(AclRecord acl) {
    return new AccessItem(acl, null, null);
  }

  public static AccessItem of(QuotaEntity entity) {
    return new AccessItem(null, entity, null);
  }

  public static AccessItem of(CredentialName credential) {
    return new AccessItem(null, null, credential);
  }

  long storedBytesMax() {
    return LinkEvent.FIELDS_BYTES_MAX
        + (acl == null ? 0 : new AclCreated(acl).storedBytesMax())
        + (quota == null ? 0 : new ClientQuotasChanged(quota, Map.of(), List.of()).storedBytesMax())
        + (credential == null ? 0 : CborFields.bytesMax(credential.user()));
  }

  @Override
  public int compareTo(AccessItem other) {
    return ORDER.compare(this, other);
  }
}
