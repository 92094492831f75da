package dev.ritsem.tool.cli.command;

import java.util.concurrent.ExecutionException;

/** A command that cannot go on: the message is for the user, the code for the shell. */
public final class ToolException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public ToolException(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  public ToolException(int exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  /** What a stage has failed with: the cause itself if it is unchecked. */
  public static RuntimeException of(ExecutionException failure) {
    return failure.getCause() instanceof RuntimeException cause
        ? cause
        : new ToolException(ExitCode.FAILED, String.valueOf(failure.getCause()), failure);
  }

  /** The end of a wait that was interrupted; the thread stays interrupted. */
  public static ToolException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new ToolException(ExitCode.FAILED, "interrupted", cause);
  }

  /** One of {@link ExitCode}. */
  public int exitCode() {
    return exitCode;
  }
}
