package dev.ritsem.broker.metadata.access;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/** A change of a user's SCRAM credentials. */
public interface ScramEvent extends MetadataEvent {
  /** All formats of these events, including old ones. */
  List<EventFormat<?>> FORMATS =
      List.of(
          EventFormat.as(
              ScramRecord.class,
              "scram-credential-set-1",
              ScramCredentialSet.class,
              ScramCredentialSet::credential,
              ScramCredentialSet::new),
          new EventFormat<>("scram-credential-removed-1", ScramCredentialRemoved.class));

  /** A credential was created or replaced. */
  record ScramCredentialSet(ScramRecord credential) implements ScramEvent {
    @Override
    public long storedBytesMax() {
      return SMALL
          + CborFields.bytesMax(
              List.of(credential.user(), credential.salt(), credential.storedKey()));
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.with(ScramImage.PART, ScramImage.of(image).with(credential));
    }
  }

  /** A credential was removed. */
  record ScramCredentialRemoved(String user, String mechanism) implements ScramEvent {
    @Override
    public long storedBytesMax() {
      return SMALL + CborFields.bytesMax(user);
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.with(ScramImage.PART, ScramImage.of(image).without(user, mechanism));
    }
  }
}
