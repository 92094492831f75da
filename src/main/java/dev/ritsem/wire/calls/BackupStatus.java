package dev.ritsem.wire.calls;

import java.util.Objects;

/**
 * What a backup process last told its cluster.
 *
 * @param location the bucket or directory
 * @param pointMs the time of its newest complete restore point; 0 if it has none
 * @param problem why a newer point is partial; otherwise empty
 */
public record BackupStatus(String location, long intervalMs, long pointMs, String problem) {
  /** The limit of both texts. */
  public static final int CHARACTERS_MAX = 1_000;

  public BackupStatus {
    Objects.requireNonNull(location);
    Objects.requireNonNull(problem);
  }
}
