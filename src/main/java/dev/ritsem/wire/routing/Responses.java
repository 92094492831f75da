package dev.ritsem.wire.routing;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * What one or more brokers responded: a value for each key, or the reason why there is none.
 *
 * @param <K> what the request was about, for example partitions or groups
 * @param failures mostly exceptions of {@link org.apache.kafka.common.errors}, as in Kafka's admin
 *     client
 */
public record Responses<K, V>(Map<K, V> values, Map<K, Throwable> failures) {
  public Responses {
    // Some operations have no value, but null.
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    // Map.copyOf is slow with the neighbouring hashes of partitions.
    failures = Collections.unmodifiableMap(new HashMap<>(failures));
  }

  /** The same failure for all keys, for example that of their broker. */
  public static <K, V> Responses<K, V> failed(Collection<K> keys, Throwable cause) {
    Map<K, Throwable> failures = new HashMap<>();
    keys.forEach(key -> failures.put(key, cause));
    return new Responses<>(Map.of(), failures);
  }

  /** The responses to several requests about different keys. Waits for all of them. */
  public static <K, V> CompletionStage<Responses<K, V>> merged(
      List<CompletionStage<Responses<K, V>>> parts) {
    List<CompletableFuture<Responses<K, V>>> running =
        parts.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> {
          Map<K, V> values = new LinkedHashMap<>();
          Map<K, Throwable> failures = new HashMap<>();
          for (CompletableFuture<Responses<K, V>> part : running) {
            values.putAll(part.join().values());
            failures.putAll(part.join().failures());
          }
          return new Responses<>(values, failures);
        });
  }

  Responses<K, V> with(Map<K, Throwable> moreFailures) {
    Map<K, Throwable> all = new HashMap<>(failures);
    all.putAll(moreFailures);
    return new Responses<>(values, all);
  }

  /** The same without the keys that failed in this way. */
  public Responses<K, V> without(Class<? extends Throwable> expected) {
    Map<K, Throwable> others = new HashMap<>(failures);
    others.values().removeIf(expected::isInstance);
    return new Responses<>(values, others);
  }

  /**
   * The values, if there is one for each key.
   *
   * @throws RuntimeException a failure if there is one; a retriable one only if all are
   */
  public Map<K, V> all() {
    Throwable failure = null;
    for (Throwable one : failures.values()) {
      if (failure == null || Retries.isRetriable(failure)) {
        failure = one;
      }
    }
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    }
    if (failure != null) {
      throw new CompletionException(failure);
    }
    return values;
  }
}
