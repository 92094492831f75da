package dev.ritsem.broker.metadata.backup;

import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePart;
import dev.ritsem.broker.metadata.image.PersistentMap;
import dev.ritsem.wire.calls.BackupStatus;
import java.util.List;

/** The backups of the cluster, by their locations. */
public record BackupsImage(PersistentMap<String, BackupStatus> byLocation) {
  /** The backups in an image. */
  public static final ImagePart<BackupsImage> PART =
      ImagePart.ofList(
          "backups",
          new BackupsImage(PersistentMap.empty()),
          BackupStatus.class,
          BackupsImage::all,
          all -> new BackupsImage(PersistentMap.of(all, BackupStatus::location)),
          BackupEvent.FORMATS);

  public static BackupsImage of(ClusterImage image) {
    return image.get(PART);
  }

  public List<BackupStatus> all() {
    return List.copyOf(byLocation.values());
  }
}
