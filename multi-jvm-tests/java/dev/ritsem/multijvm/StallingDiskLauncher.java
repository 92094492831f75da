package dev.ritsem.multijvm;

import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.time.SystemClock;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import dev.ritsem.broker.log.disk.NioDisk;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.node.internal.RunningNode;
import dev.ritsem.node.internal.StartObserver;
import dev.ritsem.node.internal.SystemResources;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts a node whose writes and flushes block while a file exists, for at most the milliseconds in
 * it.
 */
final class StallingDiskLauncher implements NodeLauncher {
  static Path flagOf(Path dataDirectory) {
    return dataDirectory.resolveSibling(dataDirectory.getFileName() + ".stalls");
  }

  @Override
  public ProcessBuilder command(NodePlan plan) {
    List<String> usual = new ScriptLauncher(Checkout.root()).command(plan).command();
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + plan.options().heap(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName()));
    command.addAll(usual.stream().filter(word -> word.contains("=")).toList());
    return new ProcessBuilder(command);
  }

  /** The arguments are settings. */
  public static void main(String[] arguments) {
    Map<String, String> settings = new HashMap<>();
    for (String argument : arguments) {
      String[] parts = argument.split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    Disk disk = stalling(Disk.class, NioDisk.INSTANCE, flagOf(Path.of(settings.get("log.dirs"))));
    RunningNode.start(
            NodeSettings.of(settings),
            ConfigFactory.empty(),
            new SystemResources(SystemClock.INSTANCE, disk),
            StartObserver.NONE)
        .toCompletableFuture()
        .join();
    while (true) {
      LockSupport.park();
    }
  }

  private static void stall(Path flag) throws IOException {
    long start = System.nanoTime();
    while (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) < delayMs(flag)) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  private static long delayMs(Path flag) throws IOException {
    try {
      String text = Files.readString(flag);
      return text.isEmpty() ? Long.MAX_VALUE : Long.parseLong(text);
    } catch (NoSuchFileException well) {
      return 0;
    }
  }

  private static <T> T stalling(Class<T> type, T real, Path flag) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (method.getName().matches("write|force.*")) {
                stall(flag);
              }
              try {
                Object result = method.invoke(real, arguments);
                return result instanceof DiskFile file
                    ? stalling(DiskFile.class, file, flag)
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
