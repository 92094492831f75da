package dev.ritsem.broker.replication.replica;

import akka.persistence.typed.EventAdapter;
import akka.persistence.typed.EventSeq;
import dev.ritsem.broker.replication.journal.LostEvents;

/** Turns the journal's {@link LostEvents} into an event that a replica can replay. */
final class LostEventsAdapter extends EventAdapter<ReplicaEvent, Object> {
  @Override
  public Object toJournal(ReplicaEvent event) {
    return event;
  }

  @Override
  public String manifest(ReplicaEvent event) {
    return "";
  }

  @Override
  public EventSeq<ReplicaEvent> fromJournal(Object stored, String manifest) {
    return EventSeq.single(
        stored instanceof LostEvents ? new ReplicaEvent.EventsLost() : (ReplicaEvent) stored);
  }
}
