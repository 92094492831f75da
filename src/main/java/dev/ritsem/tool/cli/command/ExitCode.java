package dev.ritsem.tool.cli.command;

/** Exit codes of the commands. Scripts rely on these numbers. */
public final class ExitCode {
  public static final int OK = 0;

  /**
   * The cluster refused it, a file could not be read, checksums differ: it was tried, and failed.
   */
  public static final int FAILED = 1;

  /** The command line makes no sense. */
  public static final int USAGE = 2;

  /** A setting is unknown or not allowed. */
  public static final int SETTINGS = 3;

  /**
   * A node could not start: a port or data directory is in use, a disk is broken. Or it has ended
   * although it was not stopped.
   */
  public static final int NODE = 4;

  /** No broker responded in time; the operation may or may not have taken effect. */
  public static final int UNREACHABLE = 5;

  /** A plan has changes, which {@code apply} would make. */
  public static final int CHANGES = 6;

  private ExitCode() {}
}
