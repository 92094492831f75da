package dev.ritsem.broker.metadata.quorum;

import akka.actor.Actor;
import akka.actor.ActorSystem;
import akka.persistence.PersistentRepr;
import akka.persistence.serialization.Snapshot;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;

/**
 * Converts the events and snapshots of persistent actors to the bytes that a journal stores, and
 * back.
 */
public final class EventSerialization {
  private final Serialization serialization;

  public EventSerialization(ActorSystem system) {
    this.serialization = SerializationExtension.get(system);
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
      return serialization.serialize(stored).get();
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
  byte[] serializeSnapshot(Object state) {
    return serialization.serialize(new Snapshot(state)).get();
  }

  /** The state in a snapshot, as {@link QuorumSnapshots} stores it. */
  Object deserializeSnapshot(ByteBuffer stored) {
    byte[] bytes = new byte[stored.remaining()];
    stored.duplicate().get(bytes);
    try {
      return serialization.deserialize(bytes, Snapshot.class).get().data();
    } catch (Exception e) {
      // Serializers also throw undeclared exceptions.
      throw new IllegalStateException("the snapshot cannot be deserialized", e);
    }
  }

  public PersistentRepr deserialize(long sequenceNr, ByteBuffer stored) {
    byte[] bytes = new byte[stored.remaining()];
    stored.duplicate().get(bytes);
    try {
      return serialization.deserialize(bytes, PersistentRepr.class).get();
    } catch (Exception e) {
      // Serializers also throw undeclared exceptions.
      throw new IllegalStateException("event %d cannot be deserialized".formatted(sequenceNr), e);
    }
  }
}
