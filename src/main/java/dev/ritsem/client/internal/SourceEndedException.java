package dev.ritsem.client.internal;

/** A command for a source that has ended. */
public final class SourceEndedException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  public SourceEndedException() {
    super("the source has terminated");
  }
}
