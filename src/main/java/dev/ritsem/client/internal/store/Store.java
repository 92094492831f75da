package dev.ritsem.client.internal.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Committed state, sorted by unsigned key bytes. One thread writes, and any thread may read. */
public interface Store {
  byte @Nullable [] get(byte[] key);

  /** The first keys in {@code [from, to)}, in order. */
  List<byte[]> keys(byte[] from, byte[] to, int limit);

  /** Applies changes. After a crash, the store contains all of them or none. */
  void apply(StoreChanges changes);

  void clear();
}
