package dev.ritsem.wire.calls;

import java.util.List;

/** The topic configs that links set. */
public final class LinkConfigs {
  /** The name of the link that copies a mirror. */
  public static final String LINK = "ritsem.mirror.link";

  /**
   * The cluster and the link to which a topic's service moves. It then refuses records and group
   * offsets.
   */
  public static final String FENCED = "ritsem.fenced.by";

  /** The topics that a topic is a copy of: see {@link Original}. */
  public static final String COPIED_FROM = "ritsem.copied.from";

  /**
   * With the time of a restore point, the value of {@link #LINK} while a topic is being restored.
   */
  public static final String RESTORE = "restore:";

  public static final List<String> ALL = List.of(LINK, FENCED, COPIED_FROM);

  private LinkConfigs() {}
}
