package dev.ritsem.tool.plan;

import java.util.Locale;

/** What a change can delete. Each kind has to be allowed on its own. */
public enum Deletion {
  /** Whole topics that these files have made, and do not have any more. */
  TOPICS(false),
  /** Records, because a topic keeps them for a shorter time or in less space. */
  RECORDS(true),
  /** Copies of partitions. */
  REPLICAS(true),
  /** Settings of topics that the files do not name. */
  SETTINGS(false),
  /** Quotas of users that the files do not name. */
  QUOTAS(false),
  /** ACLs of users that the files do not name. */
  ACLS(false);

  private final boolean inFiles;

  Deletion(boolean inFiles) {
    this.inFiles = inFiles;
  }

  /** Whether the files ask for it by a value, and not by what they lack. */
  boolean isInFiles() {
    return inFiles;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
