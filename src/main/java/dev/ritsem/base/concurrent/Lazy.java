package dev.ritsem.base.concurrent;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value that is created on first use. If the creation throws, the next use tries again.
 * Thread-safe.
 */
public final class Lazy<T> {
  private final Supplier<T> create;

  /** Guarded by this. */
  private @Nullable T value;

  public Lazy(Supplier<T> create) {
    this.create = create;
  }

  public synchronized T get() {
    if (value == null) {
      value = create.get();
    }
    return value;
  }

  /** The value, without creating it. */
  public synchronized Optional<T> ifCreated() {
    return Optional.ofNullable(value);
  }
}
