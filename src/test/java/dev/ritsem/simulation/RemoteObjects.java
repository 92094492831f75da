package dev.ritsem.simulation;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;

/** One broker's access to the objects of the {@link SimulatedTier}. */
final class RemoteObjects implements RemoteStorageManager {
  private final SimulatedTier tier;
  private final Machine machine;

  RemoteObjects(SimulatedTier tier, Machine machine) {
    this.tier = tier;
    this.machine = machine;
  }

  @Override
  public Optional<CustomMetadata> copyLogSegmentData(
      RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
    tier.checkAvailable();
    Map<IndexType, byte[]> indexes = new EnumMap<>(IndexType.class);
    try {
      indexes.put(IndexType.OFFSET, machine.disk().content(data.offsetIndex()));
      indexes.put(IndexType.TIMESTAMP, machine.disk().content(data.timeIndex()));
      indexes.put(
          IndexType.PRODUCER_SNAPSHOT, machine.disk().content(data.producerSnapshotIndex()));
      if (data.transactionIndex().isPresent()) {
        indexes.put(IndexType.TRANSACTION, machine.disk().content(data.transactionIndex().get()));
      }
      tier.store(
          segment,
          new SimulatedTier.StoredObject(
              tier.transferred(machine.disk().content(data.logSegment())), indexes));
    } catch (IOException e) {
      throw new RemoteStorageException("cannot read " + data.logSegment(), e);
    }
    return Optional.empty();
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start)
      throws RemoteStorageException {
    return fetchLogSegment(segment, start, Integer.MAX_VALUE - 1);
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end)
      throws RemoteStorageException {
    byte[] records = tier.find(segment).records();
    return new ByteArrayInputStream(
        records, start, Math.max(0, Math.min(records.length, end + 1) - start));
  }

  @Override
  public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type)
      throws RemoteStorageException {
    byte[] index = tier.find(segment).indexes().get(type);
    if (index == null) {
      throw new RemoteResourceNotFoundException("there is no such index");
    }
    return new ByteArrayInputStream(index);
  }

  @Override
  public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
    tier.checkAvailable();
    tier.delete(segment);
  }

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public void close() {}
}
