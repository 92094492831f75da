package dev.ritsem.simulation;

import dev.ritsem.model.ErrorCode;
import dev.ritsem.record.RecordBatch;
import dev.ritsem.replication.role.AppendResult;

/** Answers of a broker that has no leader for a partition. */
final class AppendResults {
  private AppendResults() {}

  static AppendResult refused(ErrorCode error, int leaderEpoch) {
    return new AppendResult(error, null, -1, RecordBatch.NO_TIMESTAMP, -1, leaderEpoch);
  }
}
