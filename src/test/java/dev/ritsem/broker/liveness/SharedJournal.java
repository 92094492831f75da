package dev.ritsem.broker.liveness;

import akka.actor.ActorSystem;
import akka.dispatch.Futures;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.japi.AsyncWriteJournal;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.typesafe.config.Config;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import scala.concurrent.Future;

/**
 * A journal in memory that the actor systems of one test share, as nodes share the quorum journal.
 * Rejects a writer whose state is not the newest.
 */
public final class SharedJournal extends AsyncWriteJournal {
  private static final Map<String, List<Entry>> STORES = new ConcurrentHashMap<>();

  private final ActorSystem system = context().system();
  private final List<Entry> store;

  private record Entry(long sequenceNr, int serializer, String manifest, ByteBuffer bytes) {}

  public SharedJournal(Config config) {
    this.store = STORES.computeIfAbsent(config.getString("store"), name -> new ArrayList<>());
  }

  static Config config(String store) {
    return com.typesafe.config.ConfigFactory.parseString(
        """
        test.shared-journal {
          class = "%s"
          plugin-dispatcher = "akka.actor.default-dispatcher"
          store = "%s"
        }
        """
            .formatted(SharedJournal.class.getName(), store));
  }

  static void forget(String store) {
    STORES.remove(store);
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    List<Optional<Exception>> results = new ArrayList<>();
    synchronized (store) {
      for (AtomicWrite write : writes) {
        if (write.lowestSequenceNr() != store.size() + 1L) {
          return Futures.failed(new IllegalStateException("another writer was here"));
        }
        scala.jdk.javaapi.CollectionConverters.asJava(write.payload())
            .forEach(event -> store.add(entry(event)));
        results.add(Optional.empty());
      }
    }
    return Futures.successful(results);
  }

  private Entry entry(PersistentRepr event) {
    Serialization serialization = SerializationExtension.get(system);
    Object payload = event.payload();
    var serializer = serialization.findSerializerFor(payload);
    return new Entry(
        event.sequenceNr(),
        serializer.identifier(),
        akka.serialization.Serializers.manifestFor(serializer, payload),
        ByteBuffer.wrap(serializer.toBinary(payload)));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String persistenceId, long toSequenceNr) {
    return Futures.successful(null);
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long max, Consumer<PersistentRepr> replay) {
    List<Entry> entries;
    synchronized (store) {
      entries = List.copyOf(store);
    }
    entries.stream()
        .filter(entry -> entry.sequenceNr() >= from && entry.sequenceNr() <= to)
        .limit(max)
        .forEach(entry -> replay.accept(event(id, entry)));
    return Futures.successful(null);
  }

  private PersistentRepr event(String id, Entry entry) {
    Object payload =
        SerializationExtension.get(system)
            .deserialize(entry.bytes().array(), entry.serializer(), entry.manifest())
            .get();
    return PersistentRepr.apply(
        payload, entry.sequenceNr(), id, "", false, akka.actor.ActorRef.noSender(), "");
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String persistenceId, long from) {
    synchronized (store) {
      return Futures.successful((long) store.size());
    }
  }
}
