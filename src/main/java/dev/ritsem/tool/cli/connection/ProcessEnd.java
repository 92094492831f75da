package dev.ritsem.tool.cli.connection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The end of a process that is no child of this one. The operating system lists it until its parent
 * has noticed the end, and in a container often no process does.
 */
public final class ProcessEnd {
  private static final long POLL_MS = 50;

  private ProcessEnd() {}

  public static boolean isRunning(ProcessHandle process) {
    return process.isAlive() && !hasEnded(process.pid());
  }

  /** Whether Linux only keeps the entry of the process; other systems have no such file. */
  private static boolean hasEnded(long pid) {
    try {
      String state = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      return state.startsWith(") Z", state.lastIndexOf(')'));
    } catch (IOException e) {
      return false;
    }
  }

  /** Completes when the process does nothing more. */
  public static CompletableFuture<Void> of(ProcessHandle process) {
    return when(() -> !isRunning(process));
  }

  /** Completes when a condition holds that nothing reports. */
  public static CompletableFuture<Void> when(BooleanSupplier condition) {
    CompletableFuture<Void> now = CompletableFuture.completedFuture(null);
    return condition.getAsBoolean()
        ? now
        : now.thenComposeAsync(
            nothing -> when(condition),
            CompletableFuture.delayedExecutor(POLL_MS, TimeUnit.MILLISECONDS));
  }
}
