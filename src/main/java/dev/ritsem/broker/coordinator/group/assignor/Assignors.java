package dev.ritsem.broker.coordinator.group.assignor;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The registry of assignors, by name. */
public final class Assignors {
  private static final List<PartitionAssignor> ALL =
      List.of(new UniformAssignor(), new RangeAssignor());

  private Assignors() {}

  /** Returns the assignor, or null if the name is unknown. */
  public static @Nullable PartitionAssignor find(String name) {
    for (PartitionAssignor assignor : ALL) {
      if (assignor.name().equals(name)) {
        return assignor;
      }
    }
    return null;
  }
}
