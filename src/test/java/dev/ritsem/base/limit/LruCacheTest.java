package dev.ritsem.base.limit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LruCacheTest {
  private final LruCache<String, Integer> cache = new LruCache<>(10);

  @Test
  void theLeastRecentlyUsedEntryIsEvicted() {
    cache.put("a", 1, 5);
    cache.put("b", 2, 5);
    cache.put("b", 3, 5);
    assertThat(cache.findOrAdd("a", () -> 0)).isOne();
    assertThat(cache.findOrAdd("c", () -> 4)).isEqualTo(4);

    assertThat(cache.find("a")).isOne();
    assertThat(cache.find("b")).isNull();
  }

  @Test
  void theNewestEntryRemainsEvenIfItIsTooHeavy() {
    cache.put("a", 1);
    cache.put("b", 2, 11);

    assertThat(cache.find("a")).isNull();
    assertThat(cache.find("b")).isEqualTo(2);
  }
}
