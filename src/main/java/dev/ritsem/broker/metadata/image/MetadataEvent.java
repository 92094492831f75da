package dev.ritsem.broker.metadata.image;

/**
 * A committed change of the metadata, like Kafka's metadata records. Applying an event is
 * deterministic and fails only if the image is not the one for which it was decided. Each subject
 * has its own events.
 */
public interface MetadataEvent {
  /** An upper bound for events with a few names and numbers. */
  long SMALL = 8 * 1024L;

  /**
   * Returns the changed image with the same version. Called only by {@link ClusterImage#apply}.
   *
   * @throws IllegalStateException if the event contradicts this image
   */
  ClusterImage applyTo(ClusterImage image);

  /** An upper bound of the event's encoded size. */
  default long storedBytesMax() {
    return SMALL;
  }
}
