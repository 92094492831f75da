package dev.ritsem.broker.replication.replica;

import akka.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The receiver of what the actors of a replica report. Called on their threads; does not block. */
public interface ReplicaListener {
  /** The replica's actor has started. */
  void started(ReplicaHandle partition, ActorRef<ReplicaEntity.Command> actor);

  /** The replica's log is closed or deleted. It ignores all commands but those that stop it. */
  void ended(ReplicaHandle partition);

  /** The replica has applied its oldest open assignment, or has skipped it for the next one. */
  void settled(ReplicaHandle partition, boolean skipped);

  /**
   * The replica is offline.
   *
   * @param what the operation that has failed, for the log
   */
  void failed(ReplicaHandle partition, String what, @Nullable Throwable fault);

  /** The log has become suspect, has other defects now, or has ceased to be suspect. */
  void integrityChanged(ReplicaHandle partition);

  /** A request needs the log of an {@link IdleState}. */
  void needed(ReplicaHandle partition);

  /** The replica was to become idle, but has been used meanwhile. */
  void staysInUse(ReplicaHandle partition);
}
