package dev.ritsem.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** Keeps other users of the machine away from files with records or secrets. */
public final class PrivateFiles {
  private static final Set<PosixFilePermission> OWNERS =
      PosixFilePermissions.fromString("rwx------");

  private PrivateFiles() {}

  /** Leaves only the owner's permissions of a file or directory. Logs a warning if it cannot. */
  public static void closeToOthers(Path path) {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    if (view == null) {
      // On Windows a directory has the permissions of its parent.
      return;
    }
    try {
      Set<PosixFilePermission> permissions = view.readAttributes().permissions();
      Set<PosixFilePermission> ofOwner = EnumSet.copyOf(OWNERS);
      ofOwner.retainAll(permissions);
      if (!ofOwner.equals(permissions)) {
        view.setPermissions(ofOwner);
      }
    } catch (NoSuchFileException e) {
      // Deleted meanwhile.
    } catch (IOException e) {
      LoggerFactory.getLogger(PrivateFiles.class)
          .warn(
              "Other users of this machine may read {} (cannot change its permissions: {}); as its"
                  + " owner, run: chmod go= {}",
              path,
              e.toString(),
              path);
    }
  }
}
