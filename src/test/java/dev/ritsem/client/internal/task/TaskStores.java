package dev.ritsem.client.internal.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.internal.store.StoreChanges;
import dev.ritsem.client.internal.store.Stores;

/** Access to the stores of stopped tasks. */
public final class TaskStores {
  private TaskStores() {}

  /** Adds an entry as if it had come from the changelog. */
  public static void addEntry(Stores stores, int partition, byte[] key) {
    TaskStore store = new TaskStore(stores.open("task/" + partition));
    assertThat(store.position()).as("the position that the last run left on disk").isPositive();
    StoreChanges changes = new StoreChanges();
    changes.put(key, key);
    store.apply(changes, store.totalsAfter(changes), store.position());
  }
}
