package dev.ritsem.broker.metadata.quorum;

import akka.actor.Actor;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.persistence.PersistentRepr;
import akka.persistence.serialization.MessageSerializer;
import akka.persistence.serialization.Snapshot;
import akka.persistence.serialization.SnapshotSerializer;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;

/**
 * Converts the events and snapshots of persistent actors to the bytes that a journal stores, and
 * back.
 */
public final class EventSerialization {
  /** Not registered with the actor system, where other nodes could choose them for a message. */
  private final MessageSerializer events;

  private final SnapshotSerializer snapshots;

  public EventSerialization(ActorSystem system) {
    this.events = new MessageSerializer((ExtendedActorSystem) system);
    this.snapshots = new SnapshotSerializer((ExtendedActorSystem) system);
  }

  public byte[] serialize(PersistentRepr event) throws NotSerializableException {
    // The sender's reference is useless after a restart.
    PersistentRepr stored =
        event.update(
            event.sequenceNr(),
            event.persistenceId(),
            event.deleted(),
            Actor.noSender(),
            event.writerUuid());
    try {
      return events.toBinary(stored);
    } catch (Exception e) {
      // Serializers also throw undeclared exceptions.
      NotSerializableException rejection =
          new NotSerializableException(
              "%s of %s: %s"
                  .formatted(event.payload().getClass(), event.persistenceId(), e.getMessage()));
      rejection.initCause(e);
      throw rejection;
    }
  }

  /** Serializers also throw undeclared exceptions. */
  public byte[] serializeSnapshot(Object state) {
    return snapshots.toBinary(new Snapshot(state));
  }

  /** The state in a stored snapshot. */
  public Object deserializeSnapshot(ByteBuffer stored) {
    byte[] bytes = new byte[stored.remaining()];
    stored.duplicate().get(bytes);
    try {
      return ((Snapshot) snapshots.fromBinary(bytes, Snapshot.class)).data();
    } catch (Exception e) {
      // Serializers also throw undeclared exceptions.
      throw new IllegalStateException("the snapshot cannot be deserialized", e);
    }
  }

  public PersistentRepr deserialize(long sequenceNr, ByteBuffer stored) {
    byte[] bytes = new byte[stored.remaining()];
    stored.duplicate().get(bytes);
    try {
      return (PersistentRepr) events.fromBinary(bytes, PersistentRepr.class);
    } catch (Exception e) {
      // Serializers also throw undeclared exceptions.
      throw new IllegalStateException("event %s cannot be deserialized".formatted(sequenceNr), e);
    }
  }
}
