package dev.ritsem.wire.calls;

import dev.ritsem.base.OffsetRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress and results of the verification that an operator has requested from one broker.
 *
 * @param sinceMs when the broker started; it knows of no earlier request
 * @param pending replicas that are not verified yet
 * @param totalBytes of all requested replicas, when they were requested
 * @param findings the unresolved ones first
 * @param comparisons those that have not found all replicas equal
 * @param omitted findings and comparisons that did not fit
 */
public record VerificationStatus(
    long sinceMs,
    int pending,
    long totalBytes,
    long verifiedBytes,
    List<Finding> findings,
    List<Comparison> comparisons,
    int omitted) {
  public VerificationStatus {
    findings = List.copyOf(findings);
    comparisons = List.copyOf(comparisons);
  }

  /**
   * A partition whose replicas had different records, or could not all be compared.
   *
   * @param differing the nodes whose replicas differed from the majority, or else from the leader
   * @param remains whether the replicas are still known to differ
   * @param failure why the comparison is incomplete; null if it is complete
   */
  public record Comparison(
      String partition, List<Integer> differing, boolean remains, @Nullable String failure) {
    public Comparison {
      differing = List.copyOf(differing);
    }
  }

  /**
   * A log that was damaged or could not be verified.
   *
   * @param partition for example {@code orders-3}
   * @param remote whether this is about the objects in the remote storage
   * @param found the first damaged ranges that the verification has seen
   * @param remaining the first ranges that are damaged now
   * @param rebuiltFiles the number of damaged indexes and producer snapshots, which are rebuilt
   * @param failure why the verification is incomplete; null if it is complete
   */
  public record Finding(
      String partition,
      boolean remote,
      List<OffsetRange> found,
      List<OffsetRange> remaining,
      int rebuiltFiles,
      @Nullable String failure) {
    private static final int RANGES_MAX = 100;
    private static final int FAILURE_CHARACTERS_MAX = 500;

    public Finding {
      found = found.stream().limit(RANGES_MAX).toList();
      remaining = remaining.stream().limit(RANGES_MAX).toList();
      failure =
          failure == null
              ? null
              : failure.substring(0, Math.min(failure.length(), FAILURE_CHARACTERS_MAX));
    }

    /** Whether the log was verified completely and has no damage now. */
    public boolean resolved() {
      return remaining.isEmpty() && failure == null;
    }
  }
}
