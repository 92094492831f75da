package dev.ritsem.testing;

import akka.actor.ActorRef;
import akka.actor.ActorRefWithCell;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.internal.AdaptMessage;
import akka.actor.typed.internal.adapter.ActorAdapter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import scala.jdk.javaapi.CollectionConverters;

/** Finds the actors of a system and makes them fail, through Akka's private API. */
public final class RunningActors {
  private static final Pattern PERSISTENT =
      Pattern.compile("controller|.*/controller/core|(replicas|sharding/ReplicaEntity/N)/\\*");

  private RunningActors() {}

  /** The failure of an actor that a test has caused. */
  public static final class InjectedFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InjectedFailure() {
      super("as tested", null, false, false);
    }
  }

  /** All actors below Akka's system guardian, each before its children. */
  public static List<ActorRef> of(ActorSystem<?> system) {
    List<ActorRef> all = new ArrayList<>();
    addChildren(((ExtendedActorSystem) system.classicSystem()).systemGuardian(), all);
    return all;
  }

  private static void addChildren(ActorRef parent, List<ActorRef> all) {
    if (parent instanceof ActorRefWithCell cell) {
      for (ActorRef child : CollectionConverters.asJava(cell.children())) {
        all.add(child);
        addChildren(child, all);
      }
    }
  }

  /** The path without the parts that differ between the actors of one kind. */
  public static String kindOf(ActorRef actor) {
    return actor
        .path()
        .toStringWithoutAddress()
        .substring("/system/".length())
        .replaceAll("\\$[^/]*|[^/]*%3A[^/]*", "*")
        .replaceAll("\\d+", "N");
  }

  public static boolean isTyped(ActorRef actor) {
    return ((ActorRefWithCell) actor).underlying().props().actorClass() == ActorAdapter.class;
  }

  /** Whether a top-level actor has begun to stop, and waits for its children. */
  public static boolean isStoppingTree(ActorSystem<?> system) {
    ActorRefWithCell guardian =
        (ActorRefWithCell) ((ExtendedActorSystem) system.classicSystem()).systemGuardian();
    return guardian
        .children()
        .exists(top -> ((ActorRefWithCell) top).underlying().childrenRefs().isTerminating());
  }

  /** Throws an exception within the behavior of a typed actor, as a bug would. */
  public static void fail(ActorRef actor) {
    if (PERSISTENT.matcher(kindOf(actor)).matches()) {
      // They ignore a failed adapter, but throw if no handler matches a command.
      actor.tell(new InjectedFailure(), ActorRef.noSender());
      return;
    }
    actor.tell(
        new AdaptMessage<Object, Object>(
            actor,
            message -> {
              throw new InjectedFailure();
            }),
        ActorRef.noSender());
  }
}
