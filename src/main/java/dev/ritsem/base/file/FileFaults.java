package dev.ritsem.base.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Readable explanations of file errors, for operators. The JDK's messages often contain only the
 * path.
 */
public final class FileFaults {
  /** The message for the process's limit; the message for the machine's limit begins with it. */
  private static final String TOO_MANY_FILES = "Too many open files";

  /** The last one is the JDK's for a file that cannot be mapped. */
  private static final List<String> PASSING =
      List.of(TOO_MANY_FILES, "Cannot allocate memory", "Map failed");

  private FileFaults() {}

  /** Explains an error in one line: the problem, the path and what to do. */
  public static String explain(IOException fault) {
    return known(fault).orElseGet(fault::toString);
  }

  /** Explains the first known file error among the causes of a failure; empty if there is none. */
  public static Optional<String> find(Throwable failure) {
    String attempt = "";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IOException fault) {
        Optional<String> known = known(fault);
        if (known.isPresent()) {
          return fault instanceof FileSystemException ? known : known.map(attempt::concat);
        }
      }
      attempt = attempt(cause);
    }
    return Optional.empty();
  }

  /** Errors of writes and reads name no file; the exception around them names the attempt. */
  private static String attempt(Throwable failure) {
    String message = failure.getMessage();
    return failure instanceof UncheckedIOException unchecked
            && message != null
            && !message.equals(String.valueOf(unchecked.getCause()))
        ? message + ": "
        : "";
  }

  /**
   * Whether an operation has failed only because the process or the machine lacked file handles or
   * memory at that time, or because its thread was interrupted. The disk works, so the operation
   * can be repeated. A full disk is not among these: other nodes may have space.
   */
  public static boolean isPassing(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message = String.valueOf(cause.getMessage());
      if (cause instanceof ClosedChannelException
          || (cause instanceof IOException
              && PASSING.stream().anyMatch(text -> message.contains(text)))) {
        return true;
      }
    }
    return false;
  }

  private static Optional<String> known(IOException fault) {
    String path = path(fault);
    String message = String.valueOf(fault.getMessage());
    String text = null;
    if (fault instanceof AccessDeniedException || message.contains("Permission denied")) {
      text =
          "user %s has no permission for %s: change its owner or mode, or use another path"
              .formatted(System.getProperty("user.name"), path);
    } else if (fault instanceof NoSuchFileException) {
      text = "no such file: " + path;
    } else if (fault instanceof FileAlreadyExistsException
        || fault instanceof NotDirectoryException
        || message.contains("Not a directory")) {
      text = path + " or one of its parents is a file, not a directory";
    } else if (message.contains("No space left on device") || message.contains("quota exceeded")) {
      text =
          "the disk is full%s: free space on it, or use another one"
              .formatted(path.equals(message) ? "" : " (" + path + ")");
    } else if (message.contains(TOO_MANY_FILES)) {
      text =
          "too many open files: raise the process limit (ulimit -n, or LimitNOFILE in"
              + " the systemd unit)";
    } else if (message.contains("Read-only file system")) {
      text = path + " is on a file system that is mounted read-only";
    }
    return Optional.ofNullable(text);
  }

  // The message of such an exception begins with its path.
  private static String path(IOException fault) {
    return fault instanceof FileSystemException exception && exception.getFile() != null
        ? exception.getFile()
        : String.valueOf(fault.getMessage()).replaceFirst(" \\(.*\\)$", "");
  }
}
