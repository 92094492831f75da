package dev.ritsem.testing;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** A disk that ends the process between two of its changes, as {@code kill -9} does. */
public final class DyingDisk {
  private static final Set<String> CHANGES =
      Set.of(
          "open",
          "rename",
          "delete",
          "createDirectories",
          "setLastModifiedMs",
          "write",
          "truncate",
          "force",
          "forceDirectory");

  private final AtomicInteger left;

  private DyingDisk(int changes) {
    this.left = new AtomicInteger(changes);
  }

  /**
   * Returns a disk for this process.
   *
   * @param changes that still happen
   */
  public static Disk after(int changes, Disk real) {
    return new DyingDisk(changes).of(Disk.class, real);
  }

  private <T> T of(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              if (CHANGES.contains(method.getName()) && left.decrementAndGet() < 0) {
                Runtime.getRuntime().halt(1);
              }
              try {
                Object result = method.invoke(real, arguments);
                return result instanceof DiskFile file ? of(DiskFile.class, file) : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
