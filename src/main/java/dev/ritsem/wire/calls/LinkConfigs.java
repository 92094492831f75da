package dev.ritsem.wire.calls;

/** The topic configs that links set. */
public final class LinkConfigs {
  /** The name of the link that copies a mirror. */
  public static final String LINK = "ritsem.mirror.link";

  /** Whether a topic refuses records and group offsets, because its service moves to a mirror. */
  public static final String FENCED = "ritsem.fenced";

  /** The topics that a topic is a copy of: see {@link Original}. */
  public static final String COPIED_FROM = "ritsem.copied.from";

  private LinkConfigs() {}
}
