package dev.ritsem.replication.journal;

import akka.actor.ActorRef;
import akka.actor.NoSerializationVerificationNeeded;
import akka.actor.typed.ActorSystem;
import akka.japi.pf.ReceiveBuilder;
import akka.persistence.AtomicWrite;
import akka.persistence.Persistence;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.japi.AsyncWriteJournal;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.metadata.quorum.EventSerialization;
import dev.ritsem.replication.journal.JournalEntry.Event;
import dev.ritsem.replication.journal.JournalStore.StoredEvent;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

/**
 * The Akka Persistence journal plugin of this node, with its files in {@link JournalStore}. An
 * actor on a dispatcher for blocking I/O, and the store's only user.
 *
 * <p>Group commit: a write is appended immediately and acknowledged after the next flush, for which
 * the actor sends a message to itself. So one flush covers all writes that arrived before that
 * message, and the next group collects in the mailbox while the disk works. Each persistent actor
 * has one write in flight, which bounds the mailbox. Reads are answered after the flush too, so
 * that no actor acts on an event that is not durable.
 */
public final class LocalJournal extends AsyncWriteJournal {
  /** How much of a replay is done before other messages get their turn. */
  private static final int REPLAY_EVENTS_MAX = 200;

  private static final int REPLAY_BYTES_MAX = 1024 * 1024;

  private final OpenedFiles<JournalStore> store;
  private final EventSerialization serialization;

  /** What the next force answers. */
  private final List<Answer<?>> afterForce = new ArrayList<>();

  /** Sent to itself: flush the written entries, then respond. */
  private enum Force {
    INSTANCE
  }

  /** From {@link #drop}. */
  private record Drop(Predicate<String> isOver) implements NoSerializationVerificationNeeded {}

  /** Sent to itself: the next page of a replay. */
  private record Replay(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long countMax,
      Consumer<PersistentRepr> replayed,
      CompletableFuture<Void> done) {}

  private record Answer<T>(CompletableFuture<T> future, @Nullable T value) {
    void give() {
      future.complete(value);
    }
  }

  /**
   * @param config the plugin's section: {@code segment-bytes}
   */
  public LocalJournal(Config config) {
    LocalJournalSetup setup = LocalJournalSetup.of(context().system());
    setup.started(self());
    this.serialization = new EventSerialization(context().system());
    this.store =
        OpenedFiles.attempt(
            "the journal",
            () ->
                JournalStore.open(
                    setup.disk(),
                    setup.journalDirectory(),
                    setup.clock(),
                    Math.toIntExact(config.getBytes("segment-bytes"))));
    if (store.failure() != null) {
      context().system().log().error(store.failure(), "The journal cannot be opened");
    }
  }

  /**
   * Has a journal free the memory and the disk space of persistence ids that are never used again.
   *
   * @param pluginId of a journal of this class
   * @param isOver called on the journal's thread
   */
  public static void drop(ActorSystem<?> system, String pluginId, Predicate<String> isOver) {
    Persistence.get(system)
        .journalFor(pluginId, ConfigFactory.empty())
        .tell(new Drop(isOver), ActorRef.noSender());
  }

  @Override
  public void postStop() throws Exception {
    if (store.failure() == null) {
      onForce();
      store.get().close();
    }
    super.postStop();
  }

  @Override
  public PartialFunction<Object, BoxedUnit> receivePluginInternal() {
    return ReceiveBuilder.create()
        .matchEquals(Force.INSTANCE, force -> onForce())
        .match(Replay.class, this::onReplay)
        .match(Drop.class, this::onDrop)
        .build()
        .onMessage();
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    List<Optional<Exception>> rejections = new ArrayList<>();
    try {
      for (AtomicWrite write : writes) {
        rejections.add(write(write));
      }
      return answerAfterForce(rejections);
    } catch (IOException | RuntimeException e) {
      // Earlier writes of this call are in the file, but may not be durable. Their actors receive a
      // failure and replay the journal when they restart.
      return failed(e);
    }
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    try {
      store.get().deleteTo(persistenceId, toSequenceNr);
      return this.<Void>answerAfterForce(null);
    } catch (IOException | RuntimeException e) {
      return failed(e);
    }
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long fromSequenceNr) {
    try {
      return answerAfterForce(store.get().highestSequenceNr(persistenceId));
    } catch (IOException e) {
      return failed(e);
    }
  }

  /** Akka calls this from a future's callback, so the work goes through the mailbox. */
  @Override
  public Future<Void> doAsyncReplayMessages(
      String persistenceId,
      long fromSequenceNr,
      long toSequenceNr,
      long countMax,
      Consumer<PersistentRepr> replayed) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    tellSelf(new Replay(persistenceId, fromSequenceNr, toSequenceNr, countMax, replayed, done));
    return FutureConverters.asScala(done);
  }

  private void onReplay(Replay replay) {
    try {
      int pageMax = (int) Math.min(REPLAY_EVENTS_MAX, replay.countMax());
      List<StoredEvent> page =
          store
              .get()
              .read(
                  replay.persistenceId(),
                  replay.fromSequenceNr(),
                  replay.toSequenceNr(),
                  pageMax,
                  REPLAY_BYTES_MAX);
      for (StoredEvent event : page) {
        replay.replayed().accept(serialization.deserialize(event.sequenceNr(), event.bytes()));
      }
      long last = page.isEmpty() ? replay.toSequenceNr() : page.get(page.size() - 1).sequenceNr();
      long highest = store.get().highestSequenceNr(replay.persistenceId());
      if (page.size() == replay.countMax() || last >= Math.min(replay.toSequenceNr(), highest)) {
        giveAfterForce(new Answer<>(replay.done(), null));
        return;
      }
      tellSelf(
          new Replay(
              replay.persistenceId(),
              last + 1,
              replay.toSequenceNr(),
              replay.countMax() - page.size(),
              replay.replayed(),
              replay.done()));
    } catch (IOException | RuntimeException e) {
      replay.done().completeExceptionally(e);
    }
  }

  private void onDrop(Drop drop) throws IOException {
    if (store.failure() == null) {
      store.get().drop(drop.isOver());
      scheduleForce();
    }
  }

  private void onForce() {
    List<Answer<?>> answers = List.copyOf(afterForce);
    afterForce.clear();
    try {
      store.get().force();
    } catch (IOException | RuntimeException e) {
      answers.forEach(answer -> answer.future().completeExceptionally(e));
      return;
    }
    answers.forEach(Answer::give);
    try {
      if (store.get().compact()) {
        // One segment at a time, so that writes get their turn in between.
        scheduleForce();
      }
    } catch (IOException | RuntimeException e) {
      context().system().log().error(e, "The journal could not be compacted and will keep growing");
    }
  }

  /** Puts a write into the file, unless an event of it cannot be kept: that is its rejection. */
  private Optional<Exception> write(AtomicWrite write) throws IOException {
    List<Event> events = new ArrayList<>(write.size());
    long bytes = 0;
    for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
      try {
        ByteBuffer serialized = ByteBuffer.wrap(serialization.serialize(event));
        bytes += serialized.remaining();
        events.add(new Event(event.persistenceId(), event.sequenceNr(), serialized));
      } catch (NotSerializableException e) {
        return Optional.of(e);
      }
    }
    if (bytes > JournalStore.WRITE_BYTES_MAX) {
      return Optional.of(
          new IllegalArgumentException(
              "%d bytes of events in one write of %s exceed the journal's limit of %d"
                  .formatted(bytes, write.persistenceId(), JournalStore.WRITE_BYTES_MAX)));
    }
    store.get().write(events);
    return Optional.empty();
  }

  private <T> Future<T> answerAfterForce(@Nullable T value) throws IOException {
    Answer<T> answer = new Answer<>(new CompletableFuture<>(), value);
    giveAfterForce(answer);
    return FutureConverters.asScala(answer.future());
  }

  private void giveAfterForce(Answer<?> answer) throws IOException {
    if (!store.get().isForceDue()) {
      answer.give();
      return;
    }
    afterForce.add(answer);
    if (afterForce.size() == 1) {
      scheduleForce();
    }
  }

  private void scheduleForce() {
    tellSelf(Force.INSTANCE);
  }

  private void tellSelf(Object message) {
    self().tell(message, self());
  }

  private static <T> Future<T> failed(Exception cause) {
    return FutureConverters.asScala(CompletableFuture.failedFuture(cause));
  }
}
