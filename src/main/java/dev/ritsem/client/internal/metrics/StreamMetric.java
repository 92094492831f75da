package dev.ritsem.client.internal.metrics;

import dev.ritsem.base.LetterCase;

/** The metrics of the client's streams. A constant's name determines the public meter name. */
public enum StreamMetric {
  PRODUCER_RECORDS(Kind.COUNTER, "Records that the brokers have acknowledged"),
  PRODUCER_BYTES(Kind.COUNTER, "Bytes of acknowledged batches, after compression"),
  PRODUCER_RECORDS_RETRIED(
      Kind.COUNTER, "Records in send attempts that failed with a retriable error"),
  PRODUCER_RECORDS_REJECTED(
      Kind.COUNTER, "Records that a rejection policy skipped or sent to a dead-letter topic"),
  PRODUCER_BUFFERED_BYTES(Kind.GAUGE, "Bytes that are waiting for an acknowledgment"),
  CONSUMER_RECORDS(Kind.COUNTER, "Records that sources have emitted"),
  CONSUMER_BYTES(Kind.COUNTER, "Bytes of fetched batches, before decompression"),
  CONSUMER_BUFFERED_BYTES(Kind.GAUGE, "Bytes that are fetched but not yet emitted"),
  CONSUMER_LAG(Kind.GAUGE, "Records not yet emitted as of the last fetch, by topic and partition"),
  COMMITS_COMPLETED(Kind.COUNTER, "Successful offset commit requests, excluding transactions"),
  COMMITS_FAILED(Kind.COUNTER, "Failed offset commit requests, including those that are retried"),
  COMMITS_LATE(
      Kind.COUNTER, "Commits or acknowledgments that came after a revocation or a lock timeout"),
  TRANSACTIONS_COMMITTED(Kind.COUNTER, "Committed transactions"),
  TRANSACTIONS_FAILED(
      Kind.COUNTER, "Transactions that were aborted or fenced, or whose outcome is unknown"),
  STATE_WATERMARK(
      Kind.GAUGE,
      "The event time that an input has reached, in milliseconds since 1970, by topic and partition"),
  STATE_RECORDS_WAITING(
      Kind.GAUGE,
      "Records that wait for an input that holds time back, by its topic and partition"),
  STATE_RECORDS_LATE(Kind.COUNTER, "Records that missed a window, by state"),
  STATE_RECORDS_FAILED(Kind.COUNTER, "Records that were diverted because their processing failed"),
  STATE_RECORDS_RESTORED(Kind.COUNTER, "Changelog records that restores and standbys have applied"),
  STATE_RESTORE_LAG(
      Kind.GAUGE, "Changelog offsets that a restore or a standby still has to apply, by partition"),
  STATE_BYTES(Kind.GAUGE, "Bytes of the keys and values in the state of a task, by partition"),
  REQUESTS(Kind.TIMER, "Request latency, by api"),
  REQUESTS_FAILED(Kind.COUNTER, "Requests that received no response, by api");

  enum Kind {
    COUNTER,
    GAUGE,
    TIMER
  }

  private final Kind kind;
  private final String description;

  StreamMetric(Kind kind, String description) {
    this.kind = kind;
    this.description = description;
  }

  String meterName() {
    return "ritsem.client." + LetterCase.lower(name()).replace('_', '.');
  }

  Kind kind() {
    return kind;
  }

  String description() {
    return description;
  }
}
