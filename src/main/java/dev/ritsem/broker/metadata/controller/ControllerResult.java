package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/**
 * The result of a decision: the events to commit, and the response to send afterwards.
 *
 * @param <T> the response
 */
public record ControllerResult<T>(List<MetadataEvent> events, T reply) {
  public ControllerResult {
    events = List.copyOf(events);
  }

  /**
   * The events in order, split into writes of at most 1 MiB. If only some writes are committed, the
   * next controller completes the change.
   */
  public List<List<MetadataEvent>> writes() {
    return EventWrites.of(events);
  }

  /** A response without any change. */
  public static <T> ControllerResult<T> unchanged(T reply) {
    return new ControllerResult<>(List.of(), reply);
  }
}
