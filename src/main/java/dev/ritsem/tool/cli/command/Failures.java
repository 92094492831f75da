package dev.ritsem.tool.cli.command;

import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.file.FileFaults;
import dev.ritsem.client.BrokersUnavailableException;
import dev.ritsem.tool.cli.output.StandardOutput;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownServerException;

/** Turns the failure of a command into one line for the user and an exit code for the shell. */
public final class Failures {
  private Failures() {}

  /**
   * Prints the message.
   *
   * @param command what the user called
   * @param verbose whether to show where it happened too
   * @return one of {@link ExitCode}
   */
  public static int report(String command, Throwable thrown, boolean verbose, PrintWriter err) {
    Throwable failure = CompletionCause.of(thrown);
    if (failure instanceof StandardOutput.ReaderGoneException) {
      return ExitCode.OK;
    }
    err.println(command + ": " + message(failure));
    if (verbose) {
      failure.printStackTrace(err);
    }
    err.flush();
    if (failure instanceof ToolException exception) {
      return exception.exitCode();
    }
    if (failure instanceof SettingsException) {
      return ExitCode.SETTINGS;
    }

    return isUnreachable(failure) ? ExitCode.UNREACHABLE : ExitCode.FAILED;
  }

  private static boolean isUnreachable(Throwable failure) {
    return failure instanceof BrokersUnavailableException
        || failure instanceof TimeoutException
        || failure instanceof DisconnectException
        || failure instanceof java.util.concurrent.TimeoutException;
  }

  private static String message(Throwable failure) {
    String message = failure.getMessage();
    if (failure instanceof IOException || failure instanceof UncheckedIOException) {
      return FileFaults.find(failure).orElse(failure.toString());
    }
    if (failure instanceof UnknownServerException) {
      return "%s%nFor the cause, check the node's log or run '%s'"
          .formatted(message, Launcher.commandLine("health", "TOPIC-PARTITION"));
    }
    return message == null || message.isBlank() ? failure.toString() : message;
  }
}
