package dev.ritsem.broker.metadata.backup;

import dev.ritsem.broker.metadata.image.CborFields;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.EventFormat;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.image.PersistentMap;
import dev.ritsem.wire.calls.BackupStatus;
import java.util.List;

/** A change of what the cluster knows about its backups. */
public interface BackupEvent extends MetadataEvent {
  /** All formats of these events. */
  List<EventFormat<?>> FORMATS =
      List.of(
          new EventFormat<>("backup-noted-1", BackupNoted.class),
          new EventFormat<>("backup-forgotten-1", BackupForgotten.class));

  PersistentMap<String, BackupStatus> applyTo(PersistentMap<String, BackupStatus> backups);

  @Override
  default ClusterImage applyTo(ClusterImage image) {
    return image.with(
        BackupsImage.PART, new BackupsImage(applyTo(BackupsImage.of(image).byLocation())));
  }

  /** A backup process has reported. */
  record BackupNoted(BackupStatus status) implements BackupEvent {
    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(List.of(status.location(), status.problem()));
    }

    @Override
    public PersistentMap<String, BackupStatus> applyTo(
        PersistentMap<String, BackupStatus> backups) {
      return backups.put(status.location(), status);
    }
  }

  /** A backup is no longer expected to make restore points. */
  record BackupForgotten(String location) implements BackupEvent {
    @Override
    public long storedBytesMax() {
      return CborFields.bytesMax(location);
    }

    @Override
    public PersistentMap<String, BackupStatus> applyTo(
        PersistentMap<String, BackupStatus> backups) {
      return backups.remove(location);
    }
  }
}
