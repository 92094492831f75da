package dev.ritsem.broker.log.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/** Tries to lock a file from another process, which needs nothing but the JDK. */
public final class LockProbe {
  private static final int LOCKED = 1;

  private LockProbe() {}

  public static void main(String[] file) throws IOException {
    try (FileChannel channel = FileChannel.open(Path.of(file[0]), StandardOpenOption.WRITE)) {
      System.exit(channel.tryLock() == null ? LOCKED : 0);
    }
  }

  /** Whether another process finds the file locked. */
  public static boolean isLocked(Path file) throws Exception {
    Path classes =
        Path.of(LockProbe.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xshare:auto",
                "-cp",
                classes.toString(),
                LockProbe.class.getName(),
                file.toString())
            .inheritIO()
            .start();
    if (!process.waitFor(1, TimeUnit.MINUTES)) {
      process.destroyForcibly();
      throw new IllegalStateException("the probe does not end");
    }
    if (process.exitValue() > LOCKED) {
      throw new IllegalStateException("the probe failed: " + process.exitValue());
    }
    return process.exitValue() == LOCKED;
  }
}
