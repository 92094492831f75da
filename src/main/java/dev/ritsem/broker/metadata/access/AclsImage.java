package dev.ritsem.broker.metadata.access;

import dev.ritsem.broker.metadata.access.AclEvent.AclCreated;
import dev.ritsem.broker.metadata.access.AclEvent.AclDeleted;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import java.util.Collection;
import java.util.List;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The ACLs of the cluster, like Kafka's AclsImage.
 *
 * @param acls the individual ACLs
 */
public record AclsImage(PersistentMap<AclRecord, AclRecord> acls) {
  /** All formats of the events, including old ones. */
  private static final List<EventFormat<?>> FORMATS =
      List.of(
          EventFormat.as(
              AclRecord.class, "acl-created-1", AclCreated.class, AclCreated::acl, AclCreated::new),
          EventFormat.as(
              AclRecord.class,
              "acl-deleted-1",
              AclDeleted.class,
              AclDeleted::acl,
              AclDeleted::new));

  /** The ACLs in an image. */
  public static final ImagePart<AclsImage> PART =
      ImagePart.ofList(
          "acls",
          new AclsImage(PersistentMap.empty()),
          AclRecord.class,
          AclsImage::all,
          AclsImage::of,
          FORMATS);

  public static AclsImage of(ClusterImage image) {
    return image.get(PART);
  }

  public static AclsImage of(Collection<AclRecord> acls) {
    return new AclsImage(PersistentMap.of(acls, acl -> acl));
  }

  public boolean contains(AclRecord acl) {
    return acls.get(acl) != null;
  }

  /** All ACLs in their order. */
  public Collection<AclRecord> all() {
    return acls.values();
  }

  /** The ACLs that do not come before this one in the order. It need not exist. */
  public Iterable<AclRecord> from(AclRecord first) {
    return () -> acls.iteratorFrom(first);
  }

  /** The ACLs that a filter may match: all, unless it names one resource pattern and principal. */
  Collection<AclRecord> candidatesFor(AclFilter filter) {
    String name = filter.resourceName();
    String principal = filter.principal();
    if (name == null || principal == null || !filter.hasExactTypes()) {
      return all();
    }
    AclRecord first = AclRecord.first(filter.resourceType(), filter.patternType(), name, principal);
    return StreamSupport.stream(from(first).spliterator(), false)
        .takeWhile(first::hasPatternAndPrincipalOf)
        .toList();
  }

  /** The first ACL on a resource pattern, or else the next one in the order; null at the end. */
  public @Nullable AclRecord firstFrom(int resourceType, int patternType, String name) {
    return acls.firstFrom(AclRecord.first(resourceType, patternType, name, ""));
  }

  AclsImage with(AclRecord acl) {
    return new AclsImage(acls.put(acl, acl));
  }

  AclsImage without(AclRecord acl) {
    return new AclsImage(acls.remove(acl));
  }
}
