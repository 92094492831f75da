package dev.ritsem.node.internal.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.Behaviors;
import dev.ritsem.broker.replication.hosting.LogDirectoryFailed;
import dev.ritsem.broker.supervision.Supervised;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes a broker from the cluster when its last log directory has failed or is full, or its first
 * one, which also has the metadata. The broker still sends heartbeats, so the controller would not
 * fence it. The process continues and keeps its vote. After the failure of another directory the
 * broker leads no partition there.
 */
final class DiskWatch {
  private static final Logger logger = LoggerFactory.getLogger(DiskWatch.class);

  private DiskWatch() {}

  /**
   * Starts the actor.
   *
   * @param metadataDirectory the first log directory
   * @param leave hands over the leaderships and has the broker fenced; called at most once
   */
  static void start(ActorSystem<?> system, Path metadataDirectory, Runnable leave) {
    ActorRef<LogDirectoryFailed> watch =
        SupervisionTree.of(system).spawn(create(metadataDirectory, leave), "disk-watch");
    system.eventStream().tell(new EventStream.Subscribe<>(LogDirectoryFailed.class, watch));
  }

  private static Behavior<LogDirectoryFailed> create(Path metadataDirectory, Runnable leave) {
    return Supervised.resuming(
        "disk-watch",
        Behaviors.receiveMessage(failed -> {
          if (!failed.last() && !failed.directory().equals(metadataDirectory)) {
            return Behaviors.same();
          }
          logger.error(
              "Log directory {} failed: handing over all leaderships and leaving the cluster; repair the"
                  + " disk and restart the node",
              failed.directory());
          leave.run();
          return Behaviors.ignore();
        }));
  }
}
