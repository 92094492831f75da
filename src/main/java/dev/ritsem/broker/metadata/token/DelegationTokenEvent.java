package dev.ritsem.broker.metadata.token;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/** A change of the delegation tokens. */
public interface DelegationTokenEvent extends MetadataEvent {
  /** A token was created, or has another expiry time. */
  record DelegationTokenSet(StoredToken token) implements DelegationTokenEvent {
    @Override
    public long storedBytesMax() {
      return SMALL
          + CborFields.bytesMax(List.of(token.owner(), token.requester()))
          + CborFields.bytesMax(token.renewers());
    }

    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.with(DelegationTokensImage.PART, DelegationTokensImage.of(image).with(token));
    }
  }

  /** A token was removed. */
  record DelegationTokenRemoved(String id) implements DelegationTokenEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.with(DelegationTokensImage.PART, DelegationTokensImage.of(image).without(id));
    }
  }
}
