package dev.ritsem.broker.supervision;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import dev.ritsem.base.time.SystemClock;
import java.util.function.Consumer;

/**
 * The root of a node's supervision tree. Its {@link NodeGuardian} watches the top-level actors, and
 * tells the node when one has stopped.
 *
 * <p>These actors are children of Akka's system guardian. The user guardian may belong to an
 * application that hosts the node, and no other parent can hand out a new actor without a wait.
 * Thread-safe.
 */
public final class SupervisionTree implements Extension {
  private static final Id ID = new Id();

  private final ActorSystem<?> system;
  private final ActorRef<NodeGuardian.Command> guardian;
  private volatile Node node = new Node(new Restarts(SystemClock.INSTANCE), actor -> {});

  private record Node(Restarts restarts, Consumer<String> onStop) {}

  private static final class Id extends ExtensionId<SupervisionTree> {
    @Override
    public SupervisionTree createExtension(ActorSystem<?> system) {
      return new SupervisionTree(system);
    }
  }

  private SupervisionTree(ActorSystem<?> system) {
    this.system = system;
    this.guardian =
        system.systemActorOf(NodeGuardian.create(this::stopped), NodeGuardian.NAME, Props.empty());
  }

  public static SupervisionTree of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Connects the node, before it starts an actor.
   *
   * @param onStop gets the name of each watched actor that stops, also while the node stops. It
   *     must not block
   */
  public void reportTo(Restarts restarts, Consumer<String> onStop) {
    node = new Node(restarts, onStop);
  }

  public Restarts restarts() {
    return node.restarts();
  }

  /** Spawns a top-level actor without which the node cannot work. */
  public <T> ActorRef<T> spawn(Behavior<T> behavior, String name) {
    return spawn(behavior, name, Props.empty());
  }

  /** The same, on a dispatcher. */
  public <T> ActorRef<T> spawn(Behavior<T> behavior, String name, Props props) {
    ActorRef<T> actor = system.systemActorOf(ErrorContainment.of(behavior), name, props);
    watch(actor);
    return actor;
  }

  /** Watches an actor that Akka has spawned, and without which the node cannot work. */
  public void watch(ActorRef<?> actor) {
    guardian.tell(new NodeGuardian.Watch(actor));
  }

  /** The same for a classic actor, which calls this when it starts. */
  public static void watchSelf(akka.actor.ActorContext context) {
    of(Adapter.toTyped(context.system())).watch(Adapter.toTyped(context.self()));
  }

  /** The same for all actors that now match a path, which may have wildcards. */
  public void watchAll(String path) {
    guardian.tell(new NodeGuardian.WatchAll(path));
  }

  /** Called by a watched actor before it stops on purpose. */
  public void release(ActorRef<?> actor) {
    guardian.tell(new NodeGuardian.Release(actor));
  }

  private void stopped(String actor) {
    node.onStop().accept(actor);
  }
}
