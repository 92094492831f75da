package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.List;

/**
 * The size limits of requests to the controller, because other requests wait while one is
 * committed. They are Kafka's where it has such limits.
 */
public final class RequestLimits {
  /** The maximum number of partitions created by a request. */
  public static final int PARTITIONS_MAX = 10_000;

  /** The maximum number of events of a request. */
  public static final int EVENTS_MAX = 10_000;

  /** The maximum total length of names and config values in a request. */
  public static final int TEXT_CHARS_MAX = 2 * 1024 * 1024;

  /** The maximum number of topics or groups in a request, each of which gets a result. */
  private static final int ENTRIES_MAX = 50_000;

  private RequestLimits() {}

  public static void checkEntries(List<?> entries) {
    if (entries.size() > ENTRIES_MAX) {
      throw excessive();
    }
  }

  public static void checkText(long chars) {
    if (chars > TEXT_CHARS_MAX) {
      throw excessive();
    }
  }

  public static void checkEvents(List<MetadataEvent> events) {
    if (events.size() > EVENTS_MAX) {
      throw excessive();
    }
  }

  public static WireException excessive() {
    return new WireException(
        ErrorCode.POLICY_VIOLATION, "Unable to perform excessively large batch operation.");
  }
}
