package dev.ritsem.client.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How far a group is behind.
 *
 * @param type classic, consumer, share or streams
 * @param lag records that it has not read, or that a share group has not finished; null if not
 *     known for all of its partitions
 * @param seconds age of the oldest of them; null if not known
 * @param catchUpSeconds time until it has read all, at its present pace; {@link #NEVER} if the lag
 *     does not shrink, null if not known
 * @param partitions the one with most records first
 * @param heldBy the transaction behind which its records are; null if there is none
 * @param unknown why something is not known; null if all is
 */
public record GroupLag(
    String group,
    String state,
    String type,
    int coordinator,
    @Nullable Long lag,
    @Nullable Long seconds,
    @Nullable Long catchUpSeconds,
    List<PartitionLag> partitions,
    @Nullable HoldingTransaction heldBy,
    @Nullable String unknown) {
  /** The time to catch up of a group whose lag does not shrink. */
  public static final long NEVER = -1;

  /** Unknown lags first, then the largest. */
  public static final Comparator<GroupLag> BY_LAG =
      Comparator.<GroupLag>comparingLong(one -> one.lag() == null ? Long.MAX_VALUE : one.lag())
          .reversed()
          .thenComparing(GroupLag::group);

  /** Unknown ages of unread records first, then the highest. */
  public static final Comparator<GroupLag> BY_AGE =
      Comparator.<GroupLag>comparingLong(one ->
              one.lag() == null ? Long.MAX_VALUE : Objects.requireNonNullElse(one.seconds(), 0L))
          .reversed()
          .thenComparing(BY_LAG);

  public GroupLag {
    partitions = List.copyOf(partitions);
  }

  /**
   * The same of one partition.
   *
   * @param committed the offset where the group continues, or {@link #NO_OFFSET}; then all records
   *     count, but not their age
   * @param end null if the partition's leader has not said it
   */
  public record PartitionLag(
      String topic,
      int partition,
      long committed,
      @Nullable Long end,
      @Nullable Long lag,
      @Nullable Long seconds) {
    public static final long NO_OFFSET = -1;

    public boolean hasOffset() {
      return committed != NO_OFFSET;
    }

    /** Whether something is left, or could be. */
    public boolean isBehind() {
      return lag == null || lag > 0;
    }

    long knownLag() {
      return lag == null ? 0 : lag;
    }
  }

  /** The sum; null if one is not known. */
  public static @Nullable Long sum(List<PartitionLag> partitions) {
    return partitions.stream().anyMatch(one -> one.lag() == null) ? null : knownSum(partitions);
  }

  private static long knownSum(List<PartitionLag> partitions) {
    return partitions.stream().mapToLong(PartitionLag::knownLag).sum();
  }

  static @Nullable Long oldest(List<PartitionLag> partitions) {
    return partitions.stream()
        .map(PartitionLag::seconds)
        .filter(Objects::nonNull)
        .max(Long::compare)
        .orElse(null);
  }

  GroupLag withHolder(HoldingTransaction transaction) {
    return new GroupLag(
        group,
        state,
        type,
        coordinator,
        lag,
        seconds,
        catchUpSeconds,
        partitions,
        transaction,
        unknown);
  }

  /** Whether it may have something left to read. */
  public boolean isBehind() {
    return lag == null || lag > 0;
  }

  /** The same with fewer topics, for a user who may not see all. */
  public GroupLag showing(Predicate<String> visible) {
    List<PartitionLag> shown =
        partitions.stream().filter(one -> visible.test(one.topic())).toList();
    return shown.size() == partitions.size()
        ? this
        : new GroupLag(
            group,
            state,
            type,
            coordinator,
            sum(shown),
            oldest(shown),
            null,
            shown,
            heldBy == null || visible.test(heldBy.topic()) ? heldBy : null,
            // The reason of the whole group may name hidden topics.
            sum(shown) == null
                ? "some of its partitions are unavailable"
                : "the group also reads topics that you are not authorized to see");
  }

  /** The same without the id of the transaction that holds it, if the user may not see that. */
  public GroupLag showingTransactions(Predicate<String> visible) {
    return heldBy == null
            || heldBy.transactionalId() == null
            || visible.test(heldBy.transactionalId())
        ? this
        : withHolder(heldBy.withoutId());
  }

  /** One sentence for operators. */
  @JsonProperty
  public String verdict() {
    return lag == null || unknown == null ? evaluate() : evaluate() + "; " + unknown;
  }

  private String evaluate() {
    if (lag == null) {
      long known = knownSum(partitions);
      return "%s is unknown: %s"
          .formatted(
              known == 0 ? "Lag" : "Lag is at least %s; the total".formatted(records(known)),
              unknown);
    }
    if (partitions.isEmpty()) {
      return "The group has no committed offsets";
    }
    if (lag == 0) {
      return isShare() ? "The group has processed all records" : "The group is caught up";
    }
    String behind =
        isShare()
            ? "The group has %s left to process".formatted(records(lag))
            : "Lag is " + records(lag);
    if (seconds != null) {
      behind += " (%s)".formatted(Quantities.duration(seconds));
    }
    List<PartitionLag> untouched =
        partitions.stream().filter(one -> !one.hasOffset() && one.isBehind()).toList();
    if (!untouched.isEmpty()) {
      behind +=
          ", including all %s in %s without a committed offset"
              .formatted(
                  records(knownSum(untouched)), HealthRules.count(untouched.size(), "partition"));
    }
    String members = isEmpty() ? ". The group has no active members. Start its consumers" : "";
    if (heldBy != null) {
      return behind
          + ". The group is blocked by "
          + heldBy.describe()
          + ": "
          + heldBy.next()
          + members;
    }
    if (isEmpty()) {
      return behind + members;
    }
    if (catchUpSeconds == null) {
      return behind;
    }
    return catchUpSeconds == NEVER
        ? behind
            + ". At this rate the group will not catch up. Find out what slows its consumers"
            + " down, or add more"
            + (isShare() ? "" : ", up to one per partition")
        : behind + ". The group will catch up in " + Quantities.duration(catchUpSeconds);
  }

  private static String records(long number) {
    return HealthRules.count((int) Math.min(number, Integer.MAX_VALUE), "record");
  }

  private boolean isShare() {
    return type.equalsIgnoreCase("share");
  }

  boolean isEmpty() {
    return state.equalsIgnoreCase("Empty");
  }
}
