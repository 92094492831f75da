package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import dev.ritsem.broker.log.Log;
import dev.ritsem.broker.log.manifest.LogManifest;
import dev.ritsem.broker.replication.replica.ReplicaEntity.AfterJournal;

/**
 * Sends the manifest of a log to the persistent actor of its replica. Changes that happen while one
 * is being journaled share the next, so that clients cannot fill that actor's stash. For the thread
 * of the log's owner.
 */
final class ManifestReports {
  private final ActorRef<ReplicaEntity.Command> parent;

  private LogManifest sent = LogManifest.EMPTY;
  private long sealedUpTo;
  private int lastEpoch;
  private int inFlight;

  // What waits for the manifests in flight.
  private boolean mayHaveChanged;
  private boolean integrityChanged;

  ManifestReports(ActorRef<ReplicaEntity.Command> parent) {
    this.parent = parent;
  }

  /** Begins with a log that was just opened; an existing one gets its first manifest here. */
  void opened(Log log, boolean wasSuspect) {
    sent = log.integrity().journaled();
    inFlight = 0;
    if (wasSuspect || log.integrity().isSuspect()) {
      send(log, AfterJournal.NOTHING);
    } else {
      sendIfChanged(log);
    }
  }

  /** Cheap enough for each append, each flush and each response of the leader. */
  void sendIfOutdated(Log log) {
    if (log.integrity().sealedUpTo() != sealedUpTo
        || log.integrity().lastEpoch() != lastEpoch
        || log.logStartOffset() != sent.logStartOffset()
        || log.copyMark().from() < sent.copiedFrom()) {
      sendIfChanged(log);
    }
  }

  void sendIfChanged(Log log) {
    mayHaveChanged = true;
    sendIfDue(log);
  }

  /** Also if the manifest is the same: the supervisor must learn whether the log is suspect. */
  void sendSoon(Log log) {
    integrityChanged = true;
    sendIfDue(log);
  }

  /** The journal has the oldest manifest in flight. */
  void confirmed() {
    inFlight = Math.max(0, inFlight - 1);
  }

  void sendIfDue(Log log) {
    if (inFlight == 0 && (mayHaveChanged || integrityChanged)) {
      sendLast(log);
    }
  }

  /** Without waiting for those in flight, because the actor stops. */
  void sendLast(Log log) {
    mayHaveChanged = false;
    sealedUpTo = log.integrity().sealedUpTo();
    lastEpoch = log.integrity().lastEpoch();
    if (integrityChanged || !log.integrity().manifest().equals(sent)) {
      send(log, AfterJournal.NOTHING);
    }
  }

  void send(Log log, AfterJournal then) {
    integrityChanged = false;
    inFlight++;
    sent = log.integrity().manifest();
    parent.tell(new ReplicaEntity.LogChanged(sent, log.integrity().isSuspect(), then));
  }
}
