package dev.ritsem.wire.schema;

import dev.ritsem.base.limit.PeakMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Supplier;

/** Which versions a new schema must fit, and who must be able to read whose data. */
public enum CompatibilityLevel {
  /** Every schema is accepted. */
  NONE(false, false, false),

  /** Data of the latest version can be read with the new schema. */
  BACKWARD(true, false, false),

  /** Data of all versions can be read with the new schema. */
  BACKWARD_TRANSITIVE(true, false, true),

  /** Data of the new schema can be read with the latest version. */
  FORWARD(false, true, false),

  /** Data of the new schema can be read with all versions. */
  FORWARD_TRANSITIVE(false, true, true),

  /** {@link #BACKWARD} and {@link #FORWARD}. */
  FULL(true, true, false),

  /** {@link #BACKWARD_TRANSITIVE} and {@link #FORWARD_TRANSITIVE}. */
  FULL_TRANSITIVE(true, true, true);

  private final boolean readsOthers;
  private final boolean isReadByOthers;
  private final boolean isTransitive;

  CompatibilityLevel(boolean readsOthers, boolean isReadByOthers, boolean isTransitive) {
    this.readsOthers = readsOthers;
    this.isReadByOthers = isReadByOthers;
    this.isTransitive = isTransitive;
  }

  /** Whether all versions count, and not only the latest. */
  public boolean isTransitive() {
    return isTransitive;
  }

  /**
   * Compares a new schema with the versions of its subject, the latest first, up to the first one
   * that it does not fit.
   *
   * @param versions those that are not deleted, by number; may hold only the latest if the level is
   *     not transitive. One is parsed at a time, because all together may not fit into memory
   * @return one sentence for each problem; empty if the schema is accepted
   */
  public List<String> problems(
      ParsedSchema schema,
      NavigableMap<Integer, Supplier<ParsedSchema>> versions,
      CompatibilityPolicy policy,
      PeakMemory memory) {
    List<String> problems = new ArrayList<>();
    for (var version : versions.descendingMap().entrySet()) {
      ParsedSchema other = version.getValue().get();
      if (readsOthers) {
        schema.problemsReading(other, policy, memory).stream()
            .map(
                ("The new schema cannot read data written with version " + version.getKey() + ": ")
                    ::concat)
            .forEach(problems::add);
      }
      if (isReadByOthers) {
        other.problemsReading(schema, policy, memory).stream()
            .map(
                ("Version " + version.getKey() + " cannot read data written with the new schema: ")
                    ::concat)
            .forEach(problems::add);
      }
      if (!isTransitive || !problems.isEmpty()) {
        break;
      }
    }
    return List.copyOf(problems);
  }
}
