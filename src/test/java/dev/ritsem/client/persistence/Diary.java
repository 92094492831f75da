package dev.ritsem.client.persistence;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.actor.Status;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.javadsl.Receive;
import akka.pattern.Patterns;
import akka.persistence.AbstractPersistentActor;
import akka.persistence.Recovery;
import akka.persistence.SnapshotOffer;
import akka.persistence.SnapshotSelectionCriteria;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.testkit.RitsemCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import scala.Option;

/** An entity that runs a test's actions. The classic API reaches every call of the plugins. */
final class Diary extends AbstractPersistentActor {
  private final String id;
  private final CompletableFuture<List<Object>> recovery;
  private final SnapshotSelectionCriteria snapshots;
  private final List<Object> recovered = new ArrayList<>();
  private ActorRef caller = context().system().deadLetters();

  interface Action {
    void run(Diary diary);
  }

  /** A recovered instance, with the snapshot and the events that it received. */
  record Instance(ActorRef actor, List<Object> recovered) {
    Object run(Action action) {
      return get(Patterns.ask(actor, action, Duration.ofSeconds(60)));
    }

    /** Persists atomically, and returns the last sequence number. */
    long write(Object... events) {
      return (Long)
          run(diary -> {
            diary.persistAll(List.of(events), event -> {});
            diary.replyWhenStored();
          });
    }
  }

  private Diary(
      String id, SnapshotSelectionCriteria snapshots, CompletableFuture<List<Object>> recovery) {
    this.id = id;
    this.snapshots = snapshots;
    this.recovery = recovery;
  }

  static Config config(RitsemCluster cluster, String more) {
    return ConfigFactory.parseString(
        """
        akka.persistence.journal.plugin = "ritsem.persistence.journal"
        akka.persistence.snapshot-store.plugin = "ritsem.persistence.snapshot-store"
        ritsem.client.bootstrap.servers = "%s"
        %s
        """
            .formatted(cluster.bootstrapServers(), more));
  }

  static Instance recover(ActorTestKit kit, String id) {
    return recover(kit, id, SnapshotSelectionCriteria.latest());
  }

  static Instance recover(ActorTestKit kit, String id, SnapshotSelectionCriteria snapshots) {
    return get(start(kit, id, snapshots));
  }

  private static CompletionStage<Instance> start(
      ActorTestKit kit, String id, SnapshotSelectionCriteria snapshots) {
    CompletableFuture<List<Object>> recovery = new CompletableFuture<>();
    ExtendedActorSystem system = (ExtendedActorSystem) kit.system().classicSystem();
    ActorRef actor =
        system.systemActorOf(
            Props.create(Diary.class, () -> new Diary(id, snapshots, recovery)),
            "diary-" + UUID.randomUUID());
    return recovery.thenApply(recovered -> new Instance(actor, recovered));
  }

  /** What a short-lived instance recovers. */
  static CompletionStage<List<Object>> history(ActorTestKit kit, String id) {
    return start(kit, id, SnapshotSelectionCriteria.latest())
        .thenApply(instance -> {
          kit.system().classicSystem().stop(instance.actor());
          return instance.recovered();
        });
  }

  /** Persists one event with a short-lived instance. */
  static CompletionStage<Object> writeOnce(ActorTestKit kit, String id, String event) {
    Action write =
        diary -> {
          diary.persist(event, stored -> {});
          diary.replyWhenStored();
        };
    return start(kit, id, SnapshotSelectionCriteria.latest())
        .thenCompose(instance ->
            Patterns.ask(instance.actor(), write, Duration.ofSeconds(60))
                .whenComplete(
                    (reply, failure) -> kit.system().classicSystem().stop(instance.actor())));
  }

  static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
  }

  void replyWhenStored() {
    defer("stored", stored -> caller.tell(lastSequenceNr(), self()));
  }

  @Override
  public String persistenceId() {
    return id;
  }

  @Override
  public Recovery recovery() {
    return Recovery.create(snapshots);
  }

  @Override
  public Receive createReceiveRecover() {
    return receiveBuilder()
        .match(SnapshotOffer.class, offer -> recovered.add(offer.snapshot()))
        .match(String.class, recovered::add)
        .match(akka.persistence.RecoveryCompleted.class, completed -> recovery.complete(recovered))
        .build();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(
            Action.class,
            action -> {
              caller = sender();
              action.run(this);
            })
        .matchAny(fromPlugin -> caller.tell(fromPlugin, self()))
        .build();
  }

  @Override
  public void onRecoveryFailure(Throwable cause, Option<Object> event) {
    recovery.completeExceptionally(cause);
  }

  @Override
  public void onPersistFailure(Throwable cause, Object event, long sequenceNr) {
    caller.tell(new Status.Failure(cause), self());
  }
}
