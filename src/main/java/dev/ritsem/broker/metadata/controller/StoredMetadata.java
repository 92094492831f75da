package dev.ritsem.broker.metadata.controller;

import akka.actor.typed.ActorSystem;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.disk.Disk;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import dev.ritsem.broker.metadata.producer.ProducerIdsImage;
import dev.ritsem.broker.metadata.producer.ProducerIdsReserved;
import dev.ritsem.broker.metadata.quorum.StoppedVoter;
import dev.ritsem.broker.metadata.quorum.StoppedVoter.Recovery;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionChange;
import dev.ritsem.broker.metadata.topic.TopicEvent.PartitionsChanged;
import dev.ritsem.broker.metadata.topic.TopicImage;
import dev.ritsem.broker.metadata.topic.TopicsImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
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
  private static final int EPOCHS_SKIPPED = 100_000;
  private static final int CHANGES_PER_EVENT = 200;

  /**
   * Makes these metadata the origin of a new quorum. The lost voters may have gone on, and logs may
   * have the producer IDs and leader epochs that they gave out, so all of those skip far ahead.
   *
   * @param log from which these metadata were read
   */
  public void dissolveVoterSet(
      StoppedVoter log, BrokerId voter, IdSource ids, ActorSystem<?> system) throws IOException {
    log.dissolveVoterSet(voter, ids, ControllerActor.PERSISTENCE_ID.id(), skips(), system);
  }

  List<MetadataEvent> skips() {
    List<PartitionChange> changes = new ArrayList<>();
    for (TopicImage topic : TopicsImage.of(image).all()) {
      for (int i = 0; i < topic.partitions().size(); i++) {
        changes.add(
            new PartitionChange(topic.id(), i, topic.partitions().get(i).skipping(EPOCHS_SKIPPED)));
      }
    }
    List<MetadataEvent> events = new ArrayList<>();
    events.add(new ProducerIdsReserved(ProducerIdsImage.of(image).next(), Integer.MAX_VALUE));
    for (int from = 0; from < changes.size(); from += CHANGES_PER_EVENT) {
      events.add(
          new PartitionsChanged(
              changes.subList(from, Math.min(changes.size(), from + CHANGES_PER_EVENT))));
    }
    return events;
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
