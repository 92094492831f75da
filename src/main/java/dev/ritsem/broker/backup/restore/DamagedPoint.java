package dev.ritsem.broker.backup.restore;

import dev.ritsem.broker.backup.BackupEntry;
import dev.ritsem.broker.backup.BackupException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A restore point lacks an intact object. The message names it, and what is affected. */
public final class DamagedPoint extends BackupException {
  private static final long serialVersionUID = 1L;

  private final long beforeMs;
  private final transient @Nullable EntryId entry;

  /** An entry of a generation. */
  record EntryId(int generation, long number) {}

  /**
   * @param beforeMs only earlier points can replace it
   */
  DamagedPoint(String message, long beforeMs) {
    super(message);
    this.beforeMs = beforeMs;
    this.entry = null;
  }

  /**
   * @param firstAffected the entries from this one up to the point all need the object
   */
  DamagedPoint(BackupEntry point, long firstAffected, String damage) {
    super("restore point %s is damaged: %s".formatted(point.time(), damage));
    this.beforeMs = point.timeMs();
    this.entry = new EntryId(point.generation(), firstAffected);
  }

  long beforeMs() {
    return beforeMs;
  }

  Optional<EntryId> entry() {
    return Optional.ofNullable(entry);
  }
}
