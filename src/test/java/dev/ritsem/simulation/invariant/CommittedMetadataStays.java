package dev.ritsem.simulation.invariant;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.Map;
import java.util.TreeMap;

/**
 * No committed metadata event is lost or moves: all controllers and brokers have the same image at
 * each version. A controller that had missed an event would commit another one in its place.
 */
public final class CommittedMetadataStays implements Invariant {
  private final TreeMap<Long, ClusterImage> committed =
      new TreeMap<>(Map.of(0L, ClusterImage.EMPTY));

  @Override
  public void metadataCommitted(BrokerId writer, ClusterImage image) {
    committed.putIfAbsent(image.version(), image);
    requireSame("the controller on broker " + writer, image);
  }

  @Override
  public void metadataApplied(BrokerId broker, ClusterImage image) {
    requireSame("broker " + broker, image);
  }

  private void requireSame(String owner, ClusterImage image) {
    ClusterImage expected = committed.get(image.version());
    if (!image.equals(expected)) {
      throw new Violation(
          CommittedMetadataStays.class,
          "%s has %s, but committed is %s".formatted(owner, image, expected));
    }
  }
}
