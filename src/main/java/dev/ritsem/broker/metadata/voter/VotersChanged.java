package dev.ritsem.broker.metadata.voter;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quorum.Voter;
import java.util.List;

/**
 * Other nodes keep the metadata, or can be reached at other addresses.
 *
 * @param voters all of them
 */
public record VotersChanged(List<Voter> voters) implements MetadataEvent {
  /** The size of a voter without its host. */
  private static final int BYTES_MAX = 40;

  public VotersChanged {
    voters = List.copyOf(voters);
  }

  @Override
  public long storedBytesMax() {
    return voters.stream().mapToLong(v -> BYTES_MAX + CborFields.bytesMax(v.host())).sum();
  }

  @Override
  public ClusterImage applyTo(ClusterImage image) {
    return image.with(VotersImage.PART, new VotersImage(voters));
  }
}
