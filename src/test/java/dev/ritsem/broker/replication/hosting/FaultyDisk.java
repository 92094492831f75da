package dev.ritsem.broker.replication.hosting;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A disk that refuses chosen operations, and passes on the others. */
public final class FaultyDisk {
  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private final Disk disk;

  /** Operations on paths that contain this text fail. */
  private volatile String where = "";

  private volatile Supplier<IOException> fault = () -> new IOException("refused");

  private volatile Consumer<String> observer = path -> {};

  public FaultyDisk(Disk target) {
    this.disk = proxy(Disk.class, target, "");
  }

  public Disk disk() {
    return disk;
  }

  /** Refuses operations of files and directories by their names: "write", "force", "open". */
  public void refuse(String... operations) {
    refused.addAll(Set.of(operations));
  }

  /** Refuses operations of the files and directories whose path contains a text. */
  void refuseBelow(String pathPart, String... operations) {
    where = pathPart;
    refuse(operations);
  }

  /** Refuses as a system that lacks file handles. */
  void lackHandles(String pathPart) {
    refuseWith(() -> new IOException("Too many open files"));
    refuseBelow(pathPart, "open", "openForReading", "map", "forceDirectory");
  }

  /** Sets the exception of the refused operations. */
  public void refuseWith(Supplier<IOException> exception) {
    fault = exception;
  }

  /** Passes the path of each operation to an observer, which may delay it. */
  public void beforeEach(Consumer<String> ofPaths) {
    observer = ofPaths;
  }

  public void refuseNothing() {
    where = "";
    refused.clear();
  }

  private <T> T proxy(Class<T> type, T target, String path) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> call(target, path, method, arguments)));
  }

  private Object call(Object target, String openFile, Method method, Object[] arguments)
      throws Throwable {
    String path =
        arguments != null && arguments[0] instanceof Path given ? given.toString() : openFile;
    observer.accept(path);
    if (refused.contains(method.getName()) && path.contains(where)) {
      throw (IOException)
          fault.get().initCause(new IOException("this disk refuses to " + method.getName()));
    }
    try {
      Object result = method.invoke(target, arguments);
      return result instanceof DiskFile file ? proxy(DiskFile.class, file, path) : result;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
