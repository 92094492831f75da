package dev.ritsem.client.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.Seeds;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoresTest {
  private static final byte[] LAST = {-1, -1, -1};

  @Test
  void rocksDbBehavesLikeTheHeapAcrossRestarts(@TempDir Path directory) {
    List<String> names = List.of("task/1", "task/10");
    List<Store> models = List.of(new HeapStore(), new HeapStore());
    Random random = Seeds.random(1);
    for (int run = 0; run < 3; run++) {
      try (Stores stores = new RocksStores(directory, 1 << 20)) {
        for (int step = 0; step < 300; step++) {
          int chosen = random.nextInt(2);
          compare(stores.open(names.get(chosen)), models.get(chosen), random);
        }
      }
    }
  }

  private static void compare(Store store, Store model, Random random) {
    byte[] key = key(random);
    assertThat(store.get(key)).isEqualTo(model.get(key));
    assertThat(store.keys(key, LAST, 5)).containsExactlyElementsOf(model.keys(key, LAST, 5));
    assertThat(store.keys(new byte[0], key, 99))
        .containsExactlyElementsOf(model.keys(new byte[0], key, 99));
    StoreChanges changes = new StoreChanges();
    changes.put(key, key(random));
    changes.put(key(random), null);
    List.of(store, model)
        .forEach(random.nextInt(50) == 0 ? Store::clear : one -> one.apply(changes));
  }

  private static byte[] key(Random random) {
    return Arrays.copyOf(
        new byte[] {(byte) (random.nextInt(5) - 2), (byte) (random.nextInt(5) - 2)},
        random.nextInt(3));
  }

  @Test
  void aSharedDirectoryAndAClosedStoreAreErrors(@TempDir Path directory) {
    Store store;
    try (Stores stores = new RocksStores(directory, 1 << 20)) {
      store = stores.open("task/0");
      assertThatThrownBy(() -> new RocksStores(directory, 1 << 20))
          .hasMessageContaining("its own state.dir");
    }
    assertThatThrownBy(() -> store.get(LAST)).hasMessageContaining("is closed");
  }
}
