package dev.ritsem.client.internal.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Uncommitted changes, which reads see on top of a store. */
public final class StoreBuffer {
  private final Store store;
  private final StoreChanges changes = new StoreChanges();

  public StoreBuffer(Store store) {
    this.store = store;
  }

  public byte @Nullable [] get(byte[] key) {
    return isChanged(key) ? changes.entries.get(key) : store.get(key);
  }

  public boolean isChanged(byte[] key) {
    return changes.entries.containsKey(key);
  }

  public void put(byte[] key, byte[] value) {
    changes.put(key, value);
  }

  /** A key that was never committed leaves no tombstone. */
  public void delete(byte[] key) {
    if (store.get(key) == null) {
      changes.entries.remove(key);
    } else {
      changes.put(key, null);
    }
  }

  /** The keys in {@code [from, to)}, in order. */
  public List<byte[]> keys(byte[] from, byte[] to) {
    List<byte[]> keys = new ArrayList<>(store.keys(from, to, Integer.MAX_VALUE));
    keys.removeIf(this::isChanged);
    changes
        .entries
        .subMap(from, to)
        .forEach((key, value) -> {
          if (value != null) {
            keys.add(key);
          }
        });
    keys.sort(Arrays::compareUnsigned);
    return keys;
  }

  public Store committed() {
    return store;
  }

  public StoreChanges changes() {
    return changes;
  }
}
