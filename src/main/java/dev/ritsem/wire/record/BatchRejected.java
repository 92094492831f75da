package dev.ritsem.wire.record;

import dev.ritsem.base.ErrorCode;
import java.util.List;

/**
 * A batch that must not be appended. Has the error for the client, like {@link
 * dev.ritsem.base.WireException}, and the invalid records for the produce response (KIP-467). Has
 * no stack trace, because it is common.
 */
public final class BatchRejected extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Faults that have a metric of their own, as in Kafka. */
  public enum Fault {
    CHECKSUM,
    OFFSETS_OR_SEQUENCE,
    MISSING_KEYS,
    /** Not in Kafka. */
    SCHEMAS,
    OTHER
  }

  private static final int ERRORS_IN_MESSAGE_MAX = 3;

  private final ErrorCode error;
  private final Fault fault;
  private final transient List<RecordError> recordErrors;

  /** A refusal that no single record has caused. */
  public BatchRejected(ErrorCode error, String message) {
    this(error, Fault.OTHER, message, List.of());
  }

  BatchRejected(ErrorCode error, Fault fault, String message, List<RecordError> recordErrors) {
    super(message, null, false, false);
    this.error = error;
    this.fault = fault;
    this.recordErrors = List.copyOf(recordErrors);
  }

  /**
   * The refusal of a batch because of single records.
   *
   * @param count of all invalid records
   * @param errors of the first ones
   */
  public static BatchRejected ofRecords(Fault fault, int count, List<RecordError> errors) {
    return new BatchRejected(
        ErrorCode.INVALID_RECORD,
        fault,
        "One or more records have been rejected due to %s record errors in total, and only showing the first three errors at most: %s"
            .formatted(count, errors.subList(0, Math.min(errors.size(), ERRORS_IN_MESSAGE_MAX))),
        errors);
  }

  /** The refusal of a batch whose schemas cannot be validated now; its producer tries again. */
  public static BatchRejected withoutSchemas(String reason) {
    // After this error no client looks for another leader first.
    return new BatchRejected(ErrorCode.NOT_ENOUGH_REPLICAS, Fault.SCHEMAS, reason, List.of());
  }

  public ErrorCode error() {
    return error;
  }

  public Fault fault() {
    return fault;
  }

  /** The invalid records, in order; empty if the whole batch is invalid. */
  public List<RecordError> recordErrors() {
    return recordErrors;
  }
}
