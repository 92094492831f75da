package dev.ritsem.simulation;

import dev.ritsem.base.TransactionEnd;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionRecordFormat;
import dev.ritsem.broker.coordinator.transaction.record.TransactionState;
import dev.ritsem.simulation.invariant.StoredBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The checker's reader of {@code __transaction_state}. */
final class TransactionDecisions {
  private static final TransactionRecordFormat FORMAT = new TransactionRecordFormat();

  private TransactionDecisions() {}

  /** The commits and aborts that become final with a batch. */
  static List<TransactionEnd> in(StoredBatch batch) {
    List<TransactionEnd> ends = new ArrayList<>();
    for (StoredBatch.StoredRecord record : batch.records()) {
      if (!record.value().isEmpty()
          && FORMAT.decode(bytes(record.key()), bytes(record.value()))
              instanceof TransactionEvent.TransactionChanged changed) {
        TransactionMetadata now = changed.metadata();
        boolean commits = now.state() == TransactionState.PREPARE_COMMIT;
        if (commits || now.state() == TransactionState.PREPARE_ABORT) {
          ends.add(
              new TransactionEnd(
                  now.producerId(),
                  now.producerEpoch(),
                  0,
                  commits,
                  (short) now.transactionVersion()));
        }
      }
    }
    return ends;
  }

  private static ByteBuffer bytes(String stored) {
    return ByteBuffer.wrap(stored.getBytes(StandardCharsets.ISO_8859_1));
  }
}
