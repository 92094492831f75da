package dev.ritsem.broker.log;

import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.log.disk.DiskFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** A disk whose power goes at a given operation: that one and all after it do nothing any more. */
public final class PowerCutDisk {
  /** Not an exception that code handles: the process has ended. */
  public static final class PowerCut extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final Disk disk;
  private volatile int operationsLeft = Integer.MAX_VALUE;

  public PowerCutDisk(Disk target) {
    this.disk = proxy(Disk.class, target);
  }

  public Disk disk() {
    return disk;
  }

  /** The power goes after so many operations, of any thread. */
  public void cutAfter(int operations) {
    operationsLeft = operations;
  }

  public boolean isOn() {
    return operationsLeft == Integer.MAX_VALUE;
  }

  /** Whether the power has gone. */
  public boolean isOff() {
    return operationsLeft == 0;
  }

  /** The power stays. */
  public void restore() {
    operationsLeft = Integer.MAX_VALUE;
  }

  private <T> T proxy(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> call(target, method, arguments)));
  }

  private Object call(Object target, Method method, Object[] arguments) throws Throwable {
    count();
    try {
      Object result = method.invoke(target, arguments);
      return result instanceof DiskFile file ? proxy(DiskFile.class, file) : result;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private synchronized void count() {
    if (operationsLeft == 0) {
      throw new PowerCut();
    }
    operationsLeft -= operationsLeft == Integer.MAX_VALUE ? 0 : 1;
  }
}
