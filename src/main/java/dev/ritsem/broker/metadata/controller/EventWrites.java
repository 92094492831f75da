package dev.ritsem.broker.metadata.controller;

import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits events into journal writes of limited size, because a write is stored and replicated
 * atomically. Sizes are upper bounds, computed without encoding the events.
 */
public final class EventWrites {
  /** The maximum size of a write, slightly below 1 MiB. */
  public static final int BYTES_MAX = 1_000_000;

  private static final int EVENT_OVERHEAD = 256;

  private EventWrites() {}

  /** Splits events in order. A write exceeds the limit only if it has a single event. */
  public static List<List<MetadataEvent>> of(List<MetadataEvent> events) {
    List<List<MetadataEvent>> writes = new ArrayList<>();
    List<MetadataEvent> write = new ArrayList<>();
    long bytes = 0;
    for (MetadataEvent event : events) {
      long size = sizeOf(event);
      if (!write.isEmpty() && bytes + size > BYTES_MAX) {
        writes.add(List.copyOf(write));
        write.clear();
        bytes = 0;
      }
      write.add(event);
      bytes += size;
    }
    if (!write.isEmpty()) {
      writes.add(List.copyOf(write));
    }
    return writes;
  }

  /**
   * Checks that an event fits into one write.
   *
   * @throws dev.ritsem.base.WireException with POLICY_VIOLATION
   */
  public static <E extends MetadataEvent> E checked(E event) {
    if (sizeOf(event) > BYTES_MAX) {
      throw RequestLimits.excessive();
    }
    return event;
  }

  /** An upper bound of the event's size in the journal. */
  public static long sizeOf(MetadataEvent event) {
    return EVENT_OVERHEAD + event.storedBytesMax();
  }
}
