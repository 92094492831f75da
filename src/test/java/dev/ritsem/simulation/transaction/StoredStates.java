package dev.ritsem.simulation.transaction;

import dev.ritsem.broker.coordinator.SimulatedEntity.Stored;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent;
import dev.ritsem.broker.coordinator.transaction.record.TransactionEvent.TransactionChanged;
import dev.ritsem.broker.coordinator.transaction.record.TransactionMetadata;
import dev.ritsem.broker.coordinator.transaction.record.TransactionRecordFormat;
import java.nio.ByteBuffer;

/** Shows to the witness what the records of transactional ids say. */
final class StoredStates {
  private static final TransactionRecordFormat FORMAT = new TransactionRecordFormat();

  private static final int TIMEOUT_MS = 5_000;

  private StoredStates() {}

  /** The state of a transactional id with few remaining producer epochs. */
  static Stored used(String id, TransactionEnvironment environment, int epochsLeft) {
    long nowMs = environment.clock.nowMs();
    TransactionEvent event =
        new TransactionChanged(
            id,
            TransactionMetadata.created(environment.freshProducerId(), TIMEOUT_MS, nowMs)
                .initialized(
                    (short) (TransactionMetadata.LAST_CLIENT_EPOCH - epochsLeft),
                    TransactionMetadata.NO_EPOCH,
                    TIMEOUT_MS,
                    nowMs));
    return new Stored(FORMAT.key(event), FORMAT.value(event));
  }

  static void show(String id, Stored stored, TransactionObserver observer) {
    byte[] value = stored.value();
    TransactionEvent event =
        FORMAT.decode(ByteBuffer.wrap(stored.key()), value == null ? null : ByteBuffer.wrap(value));
    if (event instanceof TransactionChanged changed) {
      observer.logged(id, changed.metadata().producerId(), changed.metadata().producerEpoch());
    }
  }
}
