package dev.ritsem.replication;

import akka.actor.typed.ActorRef;
import dev.ritsem.log.Log;
import dev.ritsem.log.LogManifest;
import dev.ritsem.replication.PartitionReplica.AfterJournal;

/**
 * Sends the manifest of a log to the persistent actor of its replica. For the thread of the log's
 * owner.
 */
final class ManifestReports {
  private final ActorRef<PartitionReplica.Command> parent;

  private LogManifest sent = LogManifest.EMPTY;
  private long sealedUpTo;

  ManifestReports(ActorRef<PartitionReplica.Command> parent) {
    this.parent = parent;
  }

  /** Begins with a log that was just opened; an existing one gets its first manifest here. */
  void opened(Log log, boolean wasSuspect) {
    sent = log.integrity().journaled();
    if (wasSuspect || log.integrity().isSuspect()) {
      send(log, AfterJournal.NOTHING);
    } else {
      sendIfChanged(log);
    }
  }

  /** Cheap enough for each flush and each response of the leader. */
  void sendIfSealedOrTrimmed(Log log) {
    if (log.integrity().sealedUpTo() != sealedUpTo
        || log.logStartOffset() != sent.logStartOffset()) {
      sendIfChanged(log);
    }
  }

  void sendIfChanged(Log log) {
    sealedUpTo = log.integrity().sealedUpTo();
    if (!log.integrity().manifest().equals(sent)) {
      send(log, AfterJournal.NOTHING);
    }
  }

  void send(Log log, AfterJournal then) {
    sent = log.integrity().manifest();
    parent.tell(new PartitionReplica.LogChanged(sent, log.integrity().isSuspect(), then));
  }
}
