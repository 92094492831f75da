package dev.ritsem.client.internal.metrics;

import java.util.function.LongConsumer;

/** Reference-counted meters, without Micrometer's types. Thread-safe. */
interface MeterExporter {
  /** Returns a function that adds to a counter or a gauge, or records nanoseconds in a timer. */
  LongConsumer acquire(MeterKey key);

  /** Undoes one {@link #acquire}. */
  void release(MeterKey key);
}
