package dev.ritsem.multijvm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A private disk of one process: a tmpfs in a mount namespace that ends with the process, so
 * nothing must be unmounted. Other processes access it through {@code /proc/PID/root}.
 */
final class OwnDisk {
  private OwnDisk() {}

  /** The command, to be run with a disk of that size at the directory. */
  static List<String> around(List<String> command, Path directory, String size) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> all = new ArrayList<>(namespace());
    all.addAll(
        List.of(
            "sh",
            "-c",
            "mount -t tmpfs -o size=" + size + " ritsem-test \"$1\" && shift && exec \"$@\"",
            "sh",
            directory.toString()));
    all.addAll(command);
    return all;
  }

  /** The command, to be run with the disk of that process. */
  static List<String> sharedWith(long pid, List<String> command) {
    List<String> all =
        new ArrayList<>(List.of("nsenter", "--target", Long.toString(pid), "--mount", "--wd"));
    if (!isRoot()) {
      all.addAll(List.of("--user", "--preserve-credentials"));
    }
    all.addAll(command);
    return all;
  }

  private static boolean isRoot() {
    return System.getProperty("user.name", "").equals("root");
  }

  static boolean isPossible() {
    List<String> probe = new ArrayList<>(namespace());
    probe.add("true");
    try {
      return new ProcessBuilder(probe).redirectErrorStream(true).start().waitFor() == 0;
    } catch (IOException noSuchProgram) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** The directory as the process sees it. */
  static Path seenBy(long pid, Path directory) {
    return Path.of("/proc", Long.toString(pid), "root").resolve(Path.of("/").relativize(directory));
  }

  private static List<String> namespace() {
    return isRoot()
        ? List.of("unshare", "--mount")
        : List.of("unshare", "--map-root-user", "--mount");
  }
}
