package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The controller's decisions about one subject of the metadata. A decision is a deterministic
 * function of the image, the request, and the injected ids and random numbers. It returns events
 * and a response and changes no state.
 */
public interface SubjectControl {
  /** Registers the subject's requests. */
  void register(Decisions decisions);

  /**
   * Returns events that complete unfinished changes of an earlier controller; called when a
   * controller starts.
   */
  default List<MetadataEvent> takeOver(ClusterImage image) {
    return List.of();
  }

  /**
   * The events that name the client of a change in the history, committed with the change.
   *
   * @param after the image with the change
   */
  default List<MetadataEvent> recordOf(
      ClusterImage before, ClusterImage after, List<MetadataEvent> change, String client) {
    return List.of();
  }

  /** The decisions that are made periodically. */
  default List<Periodic> periodic() {
    return List.of();
  }

  /** A decision that is made at an interval. */
  record Periodic(
      String name, Duration interval, Function<ClusterImage, List<MetadataEvent>> decision) {}
}
