package dev.ritsem.testing;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A new thread for each piece of blocking work in a test. {@link CompletableFuture}'s default
 * executor is no place for it: on two cores it has a single thread, which all tests share.
 */
public final class Background {
  private Background() {}

  public static CompletableFuture<Void> run(Runnable work) {
    return CompletableFuture.runAsync(work, Background::startThread);
  }

  public static <T> CompletableFuture<T> supply(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, Background::startThread);
  }

  private static void startThread(Runnable work) {
    Thread thread = new Thread(work, "test-background");
    thread.setDaemon(true);
    thread.start();
  }
}
