package dev.ritsem.broker.replication.journal;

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
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.metadata.quorum.EventSerialization;
import dev.ritsem.broker.replication.journal.JournalEntry.Event;
import dev.ritsem.broker.replication.journal.JournalStore.StoredEvent;
import dev.ritsem.broker.supervision.SupervisionTree;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
 *
 * <p>When the store finds its files damaged or missing, the plugin opens it again, which repairs
 * it. A replay contains {@link LostEvents} wherever events are missing.
 */
public class LocalJournal extends AsyncWriteJournal {
  /** How much of a replay is done before other messages get their turn. */
  private static final int REPLAY_EVENTS_MAX = 200;

  private static final int REPLAY_BYTES_MAX = 1024 * 1024;

  private final LocalJournalSetup setup;
  private final OpenedFiles<JournalStore> store;
  private final EventSerialization serialization;

  private final boolean marksLostEvents;

  /** What an abandoned store had acknowledged; the next one must not forget it. */
  private Map<String, Long> acknowledged = Map.of();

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
   * @param config the plugin's section: {@code segment-bytes} and {@code mark-lost-events}
   */
  @SuppressWarnings("this-escape") // Akka has set the context and the reference by now.
  public LocalJournal(Config config) {
    SupervisionTree.watchSelf(context());
    this.setup = LocalJournalSetup.of(context().system());
    setup.started(self());
    this.serialization = new EventSerialization(context().system());
    this.marksLostEvents = config.getBoolean("mark-lost-events");
    JournalStore.Parts parts =
        new JournalStore.Parts(
            setup.disk(),
            setup.journalDirectory(),
            setup.clock(),
            Math.toIntExact(config.getBytes("segment-bytes")),
            setup.repairs());
    this.store = OpenedFiles.attempt("the journal", () -> open(parts));
    if (store.failure() != null) {
      context().system().log().error(store.failure(), "The journal cannot be opened");
    }
  }

  private JournalStore open(JournalStore.Parts parts) throws IOException {
    JournalStore opened = JournalStore.open(parts, acknowledged);
    setup.measureIndex(opened);
    return opened;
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
    onForce();
    JournalStore open = store.ifOpen();
    if (open != null) {
      open.close();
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
      reopenIfDisplaced();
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
      if (marksLostEvents && fromSequenceNr > store.get().highestSequenceNr(persistenceId)) {
        // The snapshot is newer than all events, so the journal may have lost later ones as well.
        store.get().reserve(persistenceId, fromSequenceNr + 1);
      }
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
      List<StoredEvent> page = readRepairing(replay);
      long next = replay.fromSequenceNr();
      for (StoredEvent event : page) {
        markLost(replay, next, event.sequenceNr() - 1);
        replay.replayed().accept(serialization.deserialize(event.sequenceNr(), event.bytes()));
        next = event.sequenceNr() + 1;
      }
      long last = page.isEmpty() ? replay.toSequenceNr() : page.getLast().sequenceNr();
      long highest = store.get().highestSequenceNr(replay.persistenceId());
      if (page.isEmpty() && replay.countMax() > 0) {
        markLost(replay, next, Math.min(replay.toSequenceNr(), highest));
      }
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

  private List<StoredEvent> readRepairing(Replay replay) throws IOException {
    try {
      return readPage(replay);
    } catch (BrokenLogException damage) {
      abandonStore(damage);
      return readPage(replay);
    }
  }

  private List<StoredEvent> readPage(Replay replay) throws IOException {
    return store
        .get()
        .read(
            replay.persistenceId(),
            replay.fromSequenceNr(),
            replay.toSequenceNr(),
            (int) Math.min(REPLAY_EVENTS_MAX, replay.countMax()),
            REPLAY_BYTES_MAX);
  }

  /** Replays {@link LostEvents} for the sequence numbers of a range, unless it is empty. */
  private void markLost(Replay replay, long from, long to) {
    if (marksLostEvents && from <= to) {
      replay
          .replayed()
          .accept(
              PersistentRepr.apply(
                  LostEvents.INSTANCE,
                  to,
                  replay.persistenceId(),
                  "",
                  false,
                  ActorRef.noSender(),
                  ""));
    }
  }

  private void onDrop(Drop drop) {
    JournalStore open = store.ifOpen();
    if (open != null) {
      open.drop(drop.isOver());
      scheduleForce();
    }
  }

  private void onForce() throws IOException {
    JournalStore open = store.ifOpen();
    if (open == null) {
      return;
    }
    try {
      open.force();
    } catch (IOException | RuntimeException e) {
      abandonStore(e);
      return;
    }
    setup.measureIndex(open);
    takeAnswers().forEach(Answer::give);
    try {
      if (open.compact()) {
        // One segment at a time, so that writes get their turn in between.
        scheduleForce();
      }
    } catch (BrokenLogException e) {
      abandonStore(e);
    } catch (IOException | RuntimeException e) {
      context().system().log().error(e, "The journal could not be compacted and will keep growing");
    }
  }

  private List<Answer<?>> takeAnswers() {
    List<Answer<?>> answers = List.copyOf(afterForce);
    afterForce.clear();
    return answers;
  }

  /** Before the first write of a group, so that no write fails for what happened before it. */
  private void reopenIfDisplaced() throws IOException {
    JournalStore open = store.get();
    if (open.isBroken() || (!open.isForceDue() && !open.isInPlace())) {
      abandonStore(new IOException("its files are damaged, or were removed or replaced"));
    }
  }

  /** Fails the requests that wait for a flush. The next request opens the store again. */
  private void abandonStore(Exception cause) throws IOException {
    JournalStore abandoned = store.get();
    context().system().log().warning("Reopening the replica journal: {}", cause.getMessage());
    store.discard();
    takeAnswers().forEach(answer -> answer.future().completeExceptionally(cause));
    acknowledged = abandoned.abandon();
  }

  /** Puts a write into the file, unless an event of it cannot be kept: that is its rejection. */
  private Optional<Exception> write(AtomicWrite write) throws IOException {
    if (!JournalEntry.isValidId(write.persistenceId())) {
      return Optional.of(
          new IllegalArgumentException(
              "The journal cannot store the persistence id " + write.persistenceId()));
    }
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
              "%s bytes of events in one write of %s exceed the journal's limit of %s"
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
