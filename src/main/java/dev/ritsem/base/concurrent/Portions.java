package dev.ritsem.base.concurrent;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Asynchronous work on many items, of which only some may take memory at the same time. */
public final class Portions {
  private Portions() {}

  /** Views of the list, of which only the last may be smaller. */
  public static <T> List<List<T>> of(List<T> items, int size) {
    return IntStream.iterate(0, from -> from < items.size(), from -> from + size)
        .mapToObj(from -> items.subList(from, Math.min(items.size(), from + size)))
        .toList();
  }

  /** Begins the work on all items at once, and completes when it has ended. */
  public static <T> CompletionStage<Void> all(List<T> items, Function<T, CompletionStage<?>> work) {
    return CompletableFuture.allOf(
        items.stream()
            .map(item -> work.apply(item).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }
}
