package dev.ritsem.base.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileFaultsTest {
  private static final String USER = System.getProperty("user.name");

  @Test
  void aMissingPermissionNamesUserAndPath() {
    assertThat(FileFaults.explain(new AccessDeniedException("/srv/data")))
        .startsWith("user %s has no permission for /srv/data: ".formatted(USER));
    assertThat(FileFaults.explain(new FileNotFoundException("/srv/log (Permission denied)")))
        .startsWith("user %s has no permission for /srv/log: ".formatted(USER));
  }

  @Test
  void aFullDiskAndAReadOnlyOneAreNamedWhereverTheyAreInTheChain() {
    IOException full = new FileSystemException("/srv/data/x", null, "No space left on device");
    assertThat(FileFaults.find(new IllegalStateException(new UncheckedIOException(full))))
        .hasValueSatisfying(
            text -> assertThat(text).startsWith("the disk is full (/srv/data/x): "));
    IOException write = new IOException("No space left on device");
    assertThat(FileFaults.find(new UncheckedIOException("Cannot write /srv/data/pid", write)))
        .hasValueSatisfying(text ->
            assertThat(text).startsWith("Cannot write /srv/data/pid: the disk is full: free"));
    assertThat(FileFaults.find(new UncheckedIOException(write)))
        .hasValueSatisfying(text -> assertThat(text).startsWith("the disk is full: free"));
    assertThat(FileFaults.explain(new FileSystemException("/srv/x", null, "Read-only file system")))
        .isEqualTo("/srv/x is on a file system that is mounted read-only");
    assertThat(FileFaults.find(new IOException("connection reset"))).isEmpty();
  }

  @Test
  void aFileInPlaceOfADirectoryIsReported(@TempDir Path home) throws IOException {
    Path file = Files.createFile(home.resolve("file"));
    assertThat(fault(file)).contains("or one of its parents is a file, not a directory");
    assertThat(fault(file.resolve("below"))).contains("is a file, not a directory");
  }

  private static String fault(Path directory) {
    try {
      Files.createDirectories(directory);
      return "";
    } catch (IOException e) {
      return FileFaults.explain(e);
    }
  }
}
