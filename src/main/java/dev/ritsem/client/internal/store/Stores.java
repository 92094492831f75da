package dev.ritsem.client.internal.store;

/** The stores of one application instance. */
public interface Stores extends AutoCloseable {
  /** Opens a store, with the contents that an earlier run left on disk, if any. */
  Store open(String name);

  @Override
  default void close() {}
}
