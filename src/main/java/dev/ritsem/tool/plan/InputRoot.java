package dev.ritsem.tool.plan;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The directory that a command was given, or that of a given file. Files are often proposals of
 * other people, so nothing outside of it is read for them: an error message or a registered schema
 * would show the content.
 *
 * @param directory without symbolic links
 */
record InputRoot(Path directory) {
  static InputRoot of(Path given) throws IOException {
    Path absolute = given.toAbsolutePath();
    return new InputRoot(
        (Files.isDirectory(absolute) ? absolute : absolute.resolveSibling("")).toRealPath());
  }

  /** Whether an existing file is inside, wherever links lead. */
  boolean contains(Path file) throws IOException {
    return file.toRealPath().startsWith(directory);
  }

  /**
   * Reads a file that a document refers to.
   *
   * @throws IOException also if it is outside, or hidden as the files of Git are
   */
  String read(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !contains(file) || isHidden(file)) {
      throw new IOException(
          "%s is not a regular, non-hidden file under %s".formatted(file, directory));
    }
    return Files.readString(file);
  }

  /** Kubernetes mounts files as links into directories whose names begin with two dots. */
  private boolean isHidden(Path file) throws IOException {
    for (Path name : directory.relativize(file.toRealPath())) {
      if (name.toString().startsWith(".") && !name.toString().startsWith("..")) {
        return true;
      }
    }
    return false;
  }
}
