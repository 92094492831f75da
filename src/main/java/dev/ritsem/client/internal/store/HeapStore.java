package dev.ritsem.client.internal.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The default store. */
public final class HeapStore implements Store {
  private final NavigableMap<byte[], byte[]> entries =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

  @Override
  public byte @Nullable [] get(byte[] key) {
    return entries.get(key);
  }

  @Override
  public List<byte[]> keys(byte[] from, byte[] to, int limit) {
    List<byte[]> keys = new ArrayList<>();
    Iterator<byte[]> range = entries.subMap(from, to).keySet().iterator();
    while (range.hasNext() && keys.size() < limit) {
      keys.add(range.next());
    }
    return keys;
  }

  @Override
  public void apply(StoreChanges changes) {
    changes.forEach((key, value) -> entries.compute(key, (same, old) -> value));
  }

  @Override
  public void clear() {
    entries.clear();
  }
}
