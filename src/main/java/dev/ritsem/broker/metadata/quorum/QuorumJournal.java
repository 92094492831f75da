package dev.ritsem.broker.metadata.quorum;

import akka.actor.ActorRef;
import akka.actor.Terminated;
import akka.japi.pf.ReceiveBuilder;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.japi.AsyncWriteJournal;
import dev.ritsem.broker.metadata.quorum.JournalCommand.DeleteEvents;
import dev.ritsem.broker.metadata.quorum.JournalCommand.Event;
import dev.ritsem.broker.metadata.quorum.JournalCommand.WriteEvents;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * The Akka Persistence journal plugin that stores events in the quorum. The recovery of a
 * persistent actor makes its node the writer. Its writes are accepted only in the epoch in which it
 * recovered: after another node has taken over, they fail, and the actor must recover again.
 */
public final class QuorumJournal extends AsyncWriteJournal {
  /** The maximum size of the events in one write. */
  public static final int WRITE_BYTES_MAX = 16 * 1024 * 1024;

  /** The maximum size of a page of a replay. */
  private static final int REPLAY_EVENTS_MAX = 200;

  private static final int REPLAY_BYTES_MAX = 1024 * 1024;

  private final QuorumNode quorum;
  private final EventSerialization serialization;
  private final Executor executor;

  /** The actor that recovered last, by persistence id. */
  private final Map<String, ActorRef> recovered = new HashMap<>();

  /**
   * The epoch in which each persistence id was recovered. Also accessed by callbacks of futures.
   */
  private final Map<String, Integer> epochs = new ConcurrentHashMap<>();

  public QuorumJournal() {
    SupervisionTree.watchSelf(context());
    this.quorum = QuorumNode.of(context().system());
    this.serialization = new EventSerialization(context().system());
    this.executor = context().dispatcher();
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create().match(Terminated.class, this::onTerminated).build().onMessage();
  }

  /** Resigns with the last persistent actor, so that another writer need not wait for a timeout. */
  private void onTerminated(Terminated terminated) {
    List<String> ids =
        recovered.entrySet().stream()
            .filter(entry -> entry.getValue().equals(terminated.actor()))
            .map(Map.Entry::getKey)
            .toList();
    ids.forEach(recovered::remove);
    ids.forEach(epochs::remove);
    quorum.removeUser(terminated.actor());
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    List<Optional<Exception>> outcomes = new ArrayList<>();
    CompletableFuture<Long> appends = CompletableFuture.completedFuture(0L);
    for (AtomicWrite write : writes) {
      try {
        WriteEvents command = command(write);
        outcomes.add(Optional.empty());
        appends = after(appends, write.lowestSequenceNr(), command);
      } catch (NotSerializableException | IllegalArgumentException e) {
        outcomes.add(Optional.of(e));
      }
    }
    return FutureConverters.asScala(appends.thenApply(last -> outcomes));
  }

  /** Appends immediately if the epoch is known, otherwise after the previous appends. */
  private CompletableFuture<Long> after(
      CompletableFuture<Long> before, long sequenceNr, WriteEvents command) {
    if (epochs.containsKey(command.persistenceId())) {
      return before.thenCombine(append(sequenceNr, command), Math::max);
    }
    return before.thenCompose(last -> append(sequenceNr, command));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return FutureConverters.asScala(
        append(Long.MAX_VALUE, new DeleteEvents(persistenceId, toSequenceNr))
            .thenAccept(index -> {}));
  }

  /** The first step of a recovery; the sender is the persistent actor. */
  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    quorum.addUser(sender());
    recovered.put(persistenceId, context().watch(sender()));
    return FutureConverters.asScala(takeOver(persistenceId).thenApply(TakenOver::highest));
  }

  /** Called after the highest sequence number was read, so this voter has all events. */
  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long countMax,
      Consumer<PersistentRepr> replayed) {
    return FutureConverters.asScala(
        replay(new Replay(persistenceId, toSequenceNr, replayed), fromSequenceNr, countMax));
  }

  /**
   * The epoch in which events of a persistence id can be written.
   *
   * @param highest sequence number ever written
   */
  private record TakenOver(int epoch, long highest) {}

  private CompletableFuture<TakenOver> takeOver(String persistenceId) {
    return quorum
        .confirm()
        .thenCompose(confirmed ->
            quorum
                .read(
                    confirmed.committed(), core -> core.contents().highestSequenceNr(persistenceId))
                .thenApply(highest -> new TakenOver(confirmed.epoch(), highest)))
        .thenApply(taken -> {
          epochs.put(persistenceId, taken.epoch());
          return taken;
        });
  }

  /**
   * @param sequenceNr of the first event, which must be new if the id was not recovered before
   */
  private CompletableFuture<Long> append(long sequenceNr, JournalCommand command) {
    String id = command.persistenceId();
    Integer epoch = epochs.get(id);
    if (epoch != null) {
      return quorum.append(epoch, command);
    }
    return takeOver(id)
        .thenCompose(taken -> {
          if (sequenceNr <= taken.highest()) {
            throw new IllegalStateException(
                "event %s of %s already exists".formatted(sequenceNr, id));
          }
          return quorum.append(taken.epoch(), command);
        });
  }

  /** The parameters of a replay that all its pages share. */
  private record Replay(
      String persistenceId, long toSequenceNr, Consumer<PersistentRepr> replayed) {}

  private CompletableFuture<Void> replay(Replay replay, long from, long countLeft) {
    int countMax = (int) Math.min(REPLAY_EVENTS_MAX, countLeft);
    return quorum
        .read(
            0,
            core ->
                core.events(
                    replay.persistenceId(),
                    from,
                    replay.toSequenceNr(),
                    countMax,
                    REPLAY_BYTES_MAX))
        .thenComposeAsync(
            page -> {
              page.forEach(event ->
                  replay
                      .replayed()
                      .accept(serialization.deserialize(event.sequenceNr(), event.bytes())));
              if (page.isEmpty() || page.size() == countLeft) {
                return CompletableFuture.completedFuture(null);
              }
              long next = page.getLast().sequenceNr() + 1;
              return replay(replay, next, countLeft - page.size());
            },
            executor);
  }

  private WriteEvents command(AtomicWrite write) throws NotSerializableException {
    List<Event> events = new ArrayList<>(write.size());
    long bytes = 0;
    for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
      byte[] serialized = serialization.serialize(event);
      bytes += serialized.length;
      events.add(new Event(event.sequenceNr(), ByteBuffer.wrap(serialized)));
    }
    if (bytes > WRITE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a write of %2$s has %1$s bytes of events; the limit is %3$s"
              .formatted(bytes, write.persistenceId(), WRITE_BYTES_MAX));
    }
    return new WriteEvents(write.persistenceId(), events);
  }
}
