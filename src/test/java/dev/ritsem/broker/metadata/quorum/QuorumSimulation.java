package dev.ritsem.broker.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.IdSource;
import dev.ritsem.broker.log.SimulatedDisk;
import dev.ritsem.broker.log.disk.BrokenLogException;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.CommittedEntriesResponse;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.ToVoter;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.ToWriter;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.VoterId;
import dev.ritsem.broker.metadata.quorum.QuorumMessage.WriterId;
import dev.ritsem.broker.metadata.quorum.VoterDirectory.OnDamage;
import dev.ritsem.broker.metadata.quorum.VoterStateFile.VoterState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Voters and writers in one thread. The network loses, delays, repeats and reorders messages, and
 * disks lose data that was not flushed, in an order that depends on the seed. Several nodes may
 * regard themselves as the controller ({@link SimulatedController}). {@link QuorumLedger} checks
 * the invariants after each event.
 */
final class QuorumSimulation {
  static final String PULLED_WITH_A_START = "CommittedEntriesResponse with a start";
  static final String NEW_DISK_TAKEN_IN = "new disk taken in";
  static final String REPAIRED_WHILE_RUNNING = "repaired while running";
  static final String VOTER_REMOVED = "voter removed";
  static final String VOTER_ADDED = "voter added";

  static final Path DIRECTORY = Path.of("/node/quorum");
  private static final int SEGMENT_BYTES = 8 * 1024;
  private static final int TICK_MS = 50;
  private static final int EVENTS_AT_ONCE_MAX = 100_000;

  /** Small, so that tails and those who are behind take several messages. */
  static final QuorumLimits LIMITS = new QuorumLimits(400, 700, 3_000);

  final Random random;
  final QuorumLedger ledger = new QuorumLedger();
  final List<Node> nodes;

  /** How often what has happened, to show that it does happen. */
  final Map<String, Integer> seen = new TreeMap<>();

  private final List<BrokerId> ids;
  private final IdSource uuids;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::number));
  private final Set<Link> cuts = new HashSet<>();
  private long nowMs;
  private long eventNumber;
  private int eventsAtOnce;
  private boolean calm;

  private record Event(long atMs, long number, Runnable action) {}

  private record Link(BrokerId from, BrokerId to) {}

  /** The process crashes during an operation. */
  private static final class PowerLoss extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  QuorumSimulation(Random random, int voters) {
    this.random = random;
    this.uuids = IdSource.from(random);
    this.ids = IntStream.rangeClosed(1, voters).mapToObj(BrokerId::new).toList();
    this.nodes = ids.stream().map(Node::new).toList();
    nodes.forEach(Node::start);
  }

  /** A node: its disk survives it. */
  final class Node {
    final BrokerId id;
    SimulatedDisk disk = new SimulatedDisk();
    @Nullable VoterCore voter;
    @Nullable WriterCore writer;
    @Nullable VoterLog log;
    int life;

    /** Set from the loss of its disk or identity until a new incarnation is in the voter set. */
    boolean forgetful;

    /** Set from damage to its files until they are intact and complete again. */
    boolean damaged;

    /** The incarnations that this node had before its last loss. */
    private final Set<UUID> lostIncarnations = new HashSet<>();

    /** The voters that this node knows of; a file keeps them. */
    List<BrokerId> named = ids;

    private final Set<UUID> incarnations = new HashSet<>();

    private int currentEpoch;
    private long checked;
    private int writerEpoch;

    Node(BrokerId id) {
      this.id = id;
    }

    boolean isUp() {
      return voter != null;
    }

    void start() {
      life++;
      disk.beforeForce(() -> {
        if (!calm && random.nextInt(400) == 0) {
          throw new PowerLoss();
        }
      });
      guarded(() -> {
        log =
            VoterLog.open(
                disk,
                DIRECTORY,
                uuids,
                SEGMENT_BYTES,
                ids.size() > 1 ? OnDamage.REPAIR : OnDamage.FAIL);
        VoterLog opened = log;
        QuorumMessageSink out = (to, message) -> send(id, to, message);
        voter = new VoterCore(opened, id, out, LIMITS);
        writer = new WriterCore(new WriterId(id, uuids.nextUuid()), named, out, random, LIMITS);
        if (damaged || forgetful) {
          checked = 0;
        }
      });
    }

    /** The node learns of other voters. */
    void name(List<BrokerId> voters) {
      named = voters;
      if (writer != null) {
        writer.votersAre(voters);
      }
    }

    /** The machine loses power, or only the process dies. */
    void crash() {
      voter = null;
      writer = null;
      log = null;
      life++;
      if (random.nextInt(4) == 0) {
        disk.killProcess();
      } else {
        disk.crash(random);
      }
    }

    /** The node gets an empty disk, or an old copy. */
    void replaceDisk(SimulatedDisk other) {
      crash();
      disk = other;
      forgetful = true;
      lostIncarnations.addAll(incarnations);
      currentEpoch = 0;
    }

    /** Whether this node's disk says that another voter has stored an entry. */
    boolean hasRecorded(VoterId other, long index) {
      try {
        VoterState state = new VoterStateFile(disk, DIRECTORY).read();
        return state != null
            && state.others().stream()
                .anyMatch(stored -> stored.voter().equals(other) && stored.index() >= index);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    boolean isOldCopy() {
      return voter != null && lostIncarnations.contains(voter.id().incarnation());
    }

    /** The background check of all files, which shows whether a repair is complete. */
    void verify() {
      VoterCore core = voter;
      VoterLog kept = log;
      if (core == null || kept == null) {
        return;
      }
      guarded(() -> {
        for (int left = kept.segmentCount(); left > 0; left--) {
          core.verify();
        }
        damaged &= kept.isIncomplete();
      });
    }

    void tick() {
      WriterCore core = writer;
      if (core != null) {
        core.tick(nowMs);
      }
    }

    void resign() {
      WriterCore core = writer;
      if (core != null) {
        core.resign();
      }
    }

    void guarded(DiskWork work) {
      try {
        work.run();
      } catch (PowerLoss e) {
        crash();
      } catch (DamagedJournalException e) {
        assertThat(damaged).as("only a damaged disk is found damaged: %s", e).isTrue();
        seen(REPAIRED_WHILE_RUNNING);
        checked = 0;
        guarded(Objects.requireNonNull(voter)::repair);
      } catch (BrokenLogException e) {
        assertThat(calm).as("a disk that keeps its word never breaks a log: %s", e).isFalse();
        crash();
      } catch (IOException e) {
        // As if the message had been lost.
        if (voter == null) {
          crash();
        }
      }
    }

    /** Reports new commits of this node to the ledger. */
    void check() {
      VoterCore core = voter;
      VoterLog kept = log;
      WriterCore writing = writer;
      if (core == null || kept == null || writing == null) {
        return;
      }
      checkIncarnation(core.id().incarnation());
      if (kept.isIncomplete()) {
        assertThat(damaged).as("only a damaged log is incomplete: %s", this).isTrue();
      }
      if (core.currentEpoch() != currentEpoch) {
        assertThat(core.currentEpoch())
            .as("epochs never decrease, at node %s", id)
            .isGreaterThan(currentEpoch);
      }
      currentEpoch = core.currentEpoch();
      checkWriterEpoch(writing);
      long from = Math.max(checked + 1, kept.start().index());
      guarded(() -> {
        for (QuorumEntry entry : kept.read(from, core.committed(), Integer.MAX_VALUE)) {
          ledger.committed(entry, id);
        }
        checked = Math.max(checked, core.committed());
      });
      if (forgetful
          && !lostIncarnations.contains(core.id().incarnation())
          && core.id().incarnation().equals(core.contents().voterSet().incarnationOf(id))) {
        forgetful = false;
        seen(NEW_DISK_TAKEN_IN);
      }
    }

    private void checkIncarnation(UUID present) {
      if (incarnations.add(present) && incarnations.size() > 1) {
        assertThat(damaged || forgetful)
            .as("an intact voter keeps its identity: %s", this)
            .isTrue();
        forgetful = true;
        currentEpoch = 0;
      }
    }

    private void checkWriterEpoch(WriterCore writing) {
      WriterEpoch now = writing.writerEpoch();
      if (now != null && now.epoch() != writerEpoch) {
        writerEpoch = now.epoch();
        ledger.begun(writing.id(), now.epoch(), now.foundIndex());
      }
    }

    @Override
    public String toString() {
      VoterCore core = voter;
      WriterCore writing = writer;
      if (core == null || writing == null) {
        return "node %s (down)".formatted(id);
      }
      WriterEpoch now = writing.writerEpoch();
      return "node %s (epoch %d, entries %d, committed %d, %s%s)"
          .formatted(
              id,
              core.currentEpoch(),
              core.lastIndex(),
              core.committed(),
              now == null
                  ? "no writer"
                  : "writer of epoch %d, committed %d".formatted(now.epoch(), now.committed()),
              (forgetful ? ", new disk" : "") + (damaged ? ", damaged" : ""));
    }
  }

  /** Work that a disk may refuse. */
  interface DiskWork {
    void run() throws IOException;
  }

  long nowMs() {
    return nowMs;
  }

  /** Whether no voter has lost anything that it has not got back. */
  boolean isIntact() {
    return nodes.stream().noneMatch(node -> node.forgetful || node.damaged);
  }

  int majority() {
    return VoterSet.majorityOf(ids.size());
  }

  Node randomNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  void at(long delayMs, Runnable action) {
    events.add(new Event(nowMs + delayMs, eventNumber++, action));
  }

  /** Something that happens on a node, if it is then still in the same life. */
  void onNode(Node node, long delayMs, Runnable action) {
    int life = node.life;
    at(
        delayMs,
        () -> {
          if (node.life == life) {
            action.run();
          }
        });
  }

  /** From now on nothing goes wrong any more, and everybody is up. */
  void calmDown() {
    calm = true;
    cuts.clear();
    for (Node node : nodes) {
      node.disk.emptied();
      if (!node.isUp()) {
        node.start();
      }
    }
  }

  void cut(boolean bothWays) {
    Node one = randomNode();
    Node other = randomNode();
    cuts.add(new Link(one.id, other.id));
    if (bothWays) {
      cuts.add(new Link(other.id, one.id));
    }
  }

  void isolate(Node node) {
    for (BrokerId other : ids) {
      cuts.add(new Link(node.id, other));
      cuts.add(new Link(other, node.id));
    }
  }

  void heal() {
    cuts.clear();
  }

  /** Runs for some time. */
  void run(long forMs) {
    long untilMs = nowMs + forMs;
    for (Node node : nodes) {
      tickAgain(node, untilMs);
    }
    Event next = events.peek();
    while (next != null && next.atMs() <= untilMs) {
      events.remove();
      eventsAtOnce = next.atMs() == nowMs ? eventsAtOnce + 1 : 0;
      if (eventsAtOnce > EVENTS_AT_ONCE_MAX) {
        throw new AssertionError("a busy loop keeps the time from passing: " + nodes);
      }
      nowMs = next.atMs();
      next.action().run();
      nodes.forEach(Node::check);
      next = events.peek();
    }
    nowMs = untilMs;
  }

  private void tickAgain(Node node, long untilMs) {
    if (nowMs < untilMs) {
      at(
          TICK_MS,
          () -> {
            node.tick();
            if (random.nextInt(node.damaged ? 20 : 400) == 0) {
              node.verify();
            }
            tickAgain(node, untilMs);
          });
    }
  }

  private void send(BrokerId from, BrokerId to, QuorumMessage message) {
    boolean local = from.equals(to);
    if (!local && !calm && random.nextInt(100) < 3) {
      return;
    }
    deliver(from, to, message, local);
    if (!local && !calm && random.nextInt(100) < 3) {
      deliver(from, to, message, false);
    }
  }

  private void deliver(BrokerId from, BrokerId to, QuorumMessage message, boolean local) {
    long delayMs = local ? 0 : 1 + random.nextInt(10);
    if (!local && !calm && random.nextInt(50) == 0) {
      delayMs = random.nextInt(5_000);
    }
    Node node = nodes.get(to.value() - 1);
    at(
        delayMs,
        () -> {
          if (!cuts.contains(new Link(from, to))) {
            receive(node, message);
          }
        });
  }

  private void receive(Node node, QuorumMessage message) {
    VoterCore voter = node.voter;
    WriterCore writer = node.writer;
    if (voter == null || writer == null) {
      return;
    }
    seen(message.getClass().getSimpleName());
    if (message instanceof CommittedEntriesResponse pulled && pulled.start() != null) {
      seen(PULLED_WITH_A_START);
    }
    node.guarded(() -> {
      if (message instanceof ToVoter toVoter) {
        voter.receive(toVoter, nowMs);
      } else if (message instanceof ToWriter toWriter) {
        writer.receive(toWriter, nowMs);
      }
    });
  }

  void seen(String what) {
    seen.merge(what, 1, Integer::sum);
  }
}
