package dev.ritsem.broker.replication.journal;

import akka.actor.ActorSystem;
import akka.actor.setup.Setup;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Adapter;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.log.disk.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives the journal and snapshot plugins of an actor system their disk and directory: Akka makes
 * them by reflection, without arguments.
 */
public final class LocalJournalSetup extends Setup {
  private final Disk disk;
  private final Path directory;
  private final Clock clock;
  private final JournalRepairs repairs = new JournalRepairs();
  private volatile long indexBytes;

  /** The plugins that Akka has made; each holds a thread, and the journal its files. */
  private final Set<ActorRef<?>> plugins = ConcurrentHashMap.newKeySet();

  /**
   * @param directory for this system alone; the plugins create {@code journal} and {@code
   *     snapshots} in it
   */
  public LocalJournalSetup(Disk disk, Path directory, Clock clock) {
    this.disk = disk;
    this.directory = directory;
    this.clock = clock;
  }

  static LocalJournalSetup of(ActorSystem system) {
    return system
        .settings()
        .setup()
        .get(LocalJournalSetup.class)
        .orElseThrow(() ->
            new IllegalStateException(
                "an actor system with the local journal requires a LocalJournalSetup"));
  }

  /** The plugins of a system that run. They may be stopped when no actor persists any more. */
  public static List<ActorRef<?>> plugins(akka.actor.typed.ActorSystem<?> system) {
    return List.copyOf(of(Adapter.toClassic(system)).plugins);
  }

  /** The repairs of a system's journal and snapshots. */
  public static JournalRepairs repairsOf(akka.actor.typed.ActorSystem<?> system) {
    return of(Adapter.toClassic(system)).repairs;
  }

  /**
   * The heap for the ids and events of a system's journal, as of its last flush; 0 until it is
   * opened.
   */
  public static long indexBytesOf(akka.actor.typed.ActorSystem<?> system) {
    return of(Adapter.toClassic(system)).indexBytes;
  }

  void measureIndex(JournalStore store) {
    indexBytes = store.indexBytes();
  }

  JournalRepairs repairs() {
    return repairs;
  }

  void started(akka.actor.ActorRef plugin) {
    plugins.add(Adapter.toTyped(plugin));
  }

  Disk disk() {
    return disk;
  }

  Path journalDirectory() {
    return directory.resolve("journal");
  }

  Path snapshotsDirectory() {
    return directory.resolve("snapshots");
  }

  Clock clock() {
    return clock;
  }
}
