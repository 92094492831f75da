package shop;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.Props;
import akka.pattern.Patterns;
import akka.persistence.AbstractPersistentActor;
import akka.persistence.SaveSnapshotSuccess;
import akka.persistence.SnapshotOffer;
import akka.persistence.query.Offset;
import akka.stream.javadsl.Sink;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.client.persistence.RitsemPersistence;
import dev.ritsem.client.persistence.RitsemReadJournal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** What applications do with the journal: persist, save snapshots, recover, query and erase. */
public final class Ledger extends AbstractPersistentActor {
  private static final String ID = "Ledger|1";

  private String entries = "";
  private ActorRef caller;

  /**
   * Returns what it has seen: the state after each of two entries, a query, and the state after an
   * erasure.
   */
  public static List<Object> exercise(Map<String, String> connection) throws Exception {
    Config config =
        ConfigFactory.parseString(
                """
                akka.persistence.journal.plugin = ritsem.persistence.journal
                akka.persistence.snapshot-store.plugin = ritsem.persistence.snapshot-store
                ritsem.persistence { topic = ledger-%s, partitions = 1 }
                """
                    .formatted(UUID.randomUUID()))
            .withFallback(ConfigFactory.parseMap(connection).atPath("ritsem.client"));
    ActorSystem system = ActorSystem.create("ledger", ConfigFactory.load(config));
    try {
      Object first = add("a", system);
      Object second = add("b", system);
      Object events =
          await(
              RitsemReadJournal.get(system)
                  .currentEventsBySlices("Ledger", 0, 1023, Offset.noOffset())
                  .map(envelope -> envelope.event())
                  .runWith(Sink.seq(), system));
      await(RitsemPersistence.erase(system, RitsemPersistence.JOURNAL, Set.of(ID)));
      return List.of(first, second, events, add("c", system));
    } finally {
      system.terminate();
    }
  }

  private static Object add(String entry, ActorSystem system) throws Exception {
    ActorRef ledger = system.actorOf(Props.create(Ledger.class));
    return await(Patterns.ask(ledger, entry, Duration.ofMinutes(1)));
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(1, TimeUnit.MINUTES);
  }

  @Override
  public String persistenceId() {
    return ID;
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(SnapshotOffer.class, offer -> entries = (String) offer.snapshot())
        .match(String.class, entry -> entries += entry)
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            String.class,
            entry -> {
              caller = sender();
              persist(entry, stored -> saveSnapshot(entries += stored));
            })
        .match(SaveSnapshotSuccess.class, saved -> caller.tell(entries, self()))
        .build();
  }
}
