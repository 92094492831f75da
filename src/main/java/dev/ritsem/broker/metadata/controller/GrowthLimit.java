package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/** A limit on the metadata as a whole. It sees the decision on each request, one at a time. */
@FunctionalInterface
public interface GrowthLimit {
  GrowthLimit NONE = (image, request, events) -> {};

  /**
   * Checks the events of a decision, which are not in the image yet.
   *
   * @throws dev.ritsem.base.WireException to refuse the whole request
   */
  void check(ClusterImage image, ControllerRequest<?> request, List<MetadataEvent> events);

  /** This limit, and then another one. */
  default GrowthLimit and(GrowthLimit another) {
    return (image, request, events) -> {
      check(image, request, events);
      another.check(image, request, events);
    };
  }
}
