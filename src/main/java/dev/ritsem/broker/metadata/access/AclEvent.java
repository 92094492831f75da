package dev.ritsem.broker.metadata.access;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/** A change of the cluster's ACLs. */
public sealed interface AclEvent extends MetadataEvent {
  AclRecord acl();

  @Override
  default long storedBytesMax() {
    return SMALL
        + CborFields.bytesMax(List.of(acl().resourceName(), acl().principal(), acl().host()));
  }

  /** An ACL was created. */
  record AclCreated(AclRecord acl) implements AclEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.with(AclsImage.PART, AclsImage.of(image).with(acl));
    }
  }

  /** An ACL was deleted. */
  record AclDeleted(AclRecord acl) implements AclEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.with(AclsImage.PART, AclsImage.of(image).without(acl));
    }
  }
}
