package dev.ritsem.broker.metadata.controller;

import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.quorum.StoppedVoter;
import dev.ritsem.broker.metadata.quorum.StoppedVoter.Recovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The cluster's metadata on the disk of a voter that does not run. Those of several voters differ,
 * if some of them were stopped before others; {@link StoppedVoter} says which are the newest.
 *
 * @param epoch of the last entry in the voter's log
 * @param endIndex the end of that log
 * @param isCatchingUp whether the voter may lack entries that it had confirmed
 */
public record StoredMetadata(ClusterImage image, int epoch, long endIndex, boolean isCatchingUp) {

  /**
   * Makes these metadata the origin of a new quorum.
   *
   * @param log from which they were read
   * @param events follow them
   */
  public void dissolveVoterSet(
      StoppedVoter log,
      BrokerId voter,
      IdSource ids,
      List<MetadataEvent> events,
      ActorSystem<?> system)
      throws IOException {
    log.dissolveVoterSet(voter, ids, ControllerActor.PERSISTENCE_ID.id(), events, system);
  }

  /**
   * Reads them.
   *
   * @param system has the serializers of the metadata
   * @param directory of the voter, locked by this process
   */
  public static StoredMetadata read(
      ActorSystem<?> system, Disk disk, Path directory, BrokerId voter, IdSource ids)
      throws IOException {
    try (StoppedVoter log = StoppedVoter.open(disk, directory, ids)) {
      Recovery stored = log.recovery(ControllerActor.PERSISTENCE_ID.id(), system);
      ClusterImage image =
          stored.snapshot() == null ? ClusterImage.EMPTY : (ClusterImage) stored.snapshot();
      for (Object event : stored.events()) {
        image = image.apply((MetadataEvent) event);
      }
      return new StoredMetadata(image, log.epoch(), log.endIndex(), log.isCatchingUp(voter));
    }
  }
}
