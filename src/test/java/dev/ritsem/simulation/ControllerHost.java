package dev.ritsem.simulation;

import dev.ritsem.liveness.SimulatedLease.Status;
import dev.ritsem.liveness.SimulatedWatch;
import dev.ritsem.metadata.broker.BrokerRequest.FenceBroker;
import dev.ritsem.metadata.controller.ControllerDecisions;
import dev.ritsem.metadata.controller.ControllerDecisions.Decision;
import dev.ritsem.metadata.controller.ControllerRequest;
import dev.ritsem.metadata.image.ClusterImage;
import dev.ritsem.metadata.image.MetadataEvent;
import dev.ritsem.model.BrokerId;
import dev.ritsem.model.ErrorCode;
import dev.ritsem.model.WireException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The controller's place on one broker: the core decides, the journal commits, and only then the
 * image moves and the answer goes out. One decision at a time, as under Akka Persistence.
 */
final class ControllerHost {
  private static final int WAITING_MAX = 200;
  private static final int TAKE_OVER_MS = 1_500;
  private static final int RETRY_MS = 300;

  /** A decision may take several writes; now and then each event is one, as of a large decision. */
  private static final int ONE_IN_SPLIT = 4;

  private final BrokerProcess process;
  private final Machine machine;
  private final Cluster cluster;
  private final ControllerDecisions decisions;
  private final ClusterObserver observer;
  private final Deque<Request<?>> waiting = new ArrayDeque<>();
  private final Map<BrokerId, Parked> parked = new LinkedHashMap<>();

  /** Counts the controllers of this node; messages to an earlier one are ignored. */
  private int attempt;

  private boolean wanted;
  private @Nullable MetadataJournal journal;
  private @Nullable SimulatedWatch watch;
  private List<MetadataEvent> history = new ArrayList<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private int writerEpoch;
  private boolean leading;
  private boolean committing;
  private final Deque<List<MetadataEvent>> unwritten = new ArrayDeque<>();
  private List<MetadataEvent> underWay = List.of();
  private Runnable onceCommitted = () -> {};

  ControllerHost(BrokerProcess process) {
    this.process = process;
    this.machine = process.machine();
    this.cluster = process.cluster();
    this.observer = cluster.observer();
    this.decisions = cluster.newDecisions();
  }

  /** How it stands, for people. */
  String describe() {
    return leading
        ? "controller of epoch %d, %d requests waiting%s"
            .formatted(writerEpoch, waiting.size(), committing ? ", committing" : "")
        : journal == null ? "no controller" : "wants to be controller";
  }

  ClusterImage image() {
    return image;
  }

  /** The singleton is to run here. */
  void start() {
    wanted = true;
    if (journal == null) {
      takeOver();
    }
  }

  /** The singleton is not to run here any more. */
  void stop() {
    wanted = false;
    giveUp();
    process.quorum().resign();
  }

  private void takeOver() {
    int now = ++attempt;
    MetadataJournal opened = new SimulatedQuorumJournal(process);
    journal = opened;
    opened.takeOver(
        new MetadataJournal.Listener() {
          @Override
          public void tookOver(int epoch, List<MetadataEvent> all) {
            if (now == attempt) {
              onTookOver(epoch, all);
            }
          }

          @Override
          public void committed() {
            if (now == attempt) {
              onCommitted();
            }
          }

          @Override
          public void refused(String reason) {
            if (now == attempt) {
              onRefused();
            }
          }
        });
    machine.afterMs(
        TAKE_OVER_MS,
        () -> {
          if (now == attempt && !leading) {
            onRefused();
          }
        });
  }

  private void onTookOver(int epoch, List<MetadataEvent> all) {
    writerEpoch = epoch;
    history = new ArrayList<>(all);
    image = ClusterImage.EMPTY.applyAll(all);
    for (int i = 0; i < all.size(); i++) {
      observer.metadataCommitted(machine.id(), i + 1L, all.get(i));
    }
    SimulatedWatch fresh = new SimulatedWatch(machine.clock().nanoTime(), writerEpoch);
    cluster.members().forEach(fresh::member);
    watch = fresh;
    commit(
        decisions.start(image, Cluster.CLUSTER_ID, machine.id()),
        () -> {
          leading = true;
          look(attempt);
          next();
        });
  }

  private void onRefused() {
    giveUp();
    if (wanted) {
      machine.afterMs(
          RETRY_MS,
          () -> {
            if (wanted && journal == null) {
              takeOver();
            }
          });
    }
  }

  private void giveUp() {
    attempt++;
    leading = false;
    committing = false;
    waiting.clear();
    unwritten.clear();
    parked.clear();
    if (journal != null) {
      journal.close();
      journal = null;
    }
  }

  /**
   * The response to a request.
   *
   * @param value null if the request was rejected
   * @param imageVersion with the changes of the request
   */
  record Reply<R>(@Nullable R value, ErrorCode error, long imageVersion) {}

  /** Decides on requests in order. A decision that is not committed gets no response. */
  <R> void ask(ControllerRequest<R> request, Consumer<Reply<R>> answer) {
    if (leading && waiting.size() < WAITING_MAX) {
      waiting.addLast(new Request<>(request, answer));
      next();
    }
  }

  /** A heartbeat is answered by {@code answer}, if at all. */
  void heartbeat(SessionDriver.Beat beat, Consumer<SessionDriver.BeatAnswer> answer) {
    SimulatedWatch present = watch;
    if (!leading || present == null) {
      return;
    }
    SimulatedWatch.Verdict verdict = present.heard(beat.heartbeat(), machine.clock().nanoTime());
    switch (verdict) {
      case RESPOND -> answer.accept(answerTo(present, beat));
      case DECIDE ->
          ask(
              beat.toController(),
              reply -> {
                if (reply.value() != null) {
                  answer.accept(answerTo(present, beat));
                }
              });
      case IGNORE -> {}
      case SUPERSEDED -> {
        if (!committing) {
          cluster.trace().note("controller %s is told of a newer one".formatted(machine.id()));
          onRefused();
        }
      }
    }
  }

  /** The process of that registration has ended. */
  void brokerEnded(BrokerId broker, long brokerEpoch) {
    SimulatedWatch present = watch;
    if (leading && present != null) {
      present.crashed(broker, brokerEpoch, machine.clock().nanoTime());
      fenceWhoIsGone(present);
    }
  }

  private SessionDriver.BeatAnswer answerTo(SimulatedWatch present, SessionDriver.Beat beat) {
    SimulatedWatch.Beat heartbeat = beat.heartbeat();
    return new SessionDriver.BeatAnswer(
        image.version(),
        present.token(machine.clock().nanoTime()),
        Status.of(machine.id(), process.image(), heartbeat.broker(), heartbeat.brokerEpoch()));
  }

  /** The events after a version: at once, or when there are any. */
  void eventsSince(BrokerId broker, long version, Consumer<List<MetadataEvent>> answer) {
    if (leading) {
      Parked now = new Parked(version, answer);
      if (image.version() > version) {
        now.answer(history);
      } else {
        parked.put(broker, now);
      }
    }
  }

  private void look(int inAttempt) {
    SimulatedWatch present = watch;
    if (inAttempt != attempt || !leading || present == null) {
      return;
    }
    cluster.members().forEach(present::member);
    fenceWhoIsGone(present);
    machine.afterMs(SimulatedWatch.LOOK_MS, () -> look(inAttempt));
  }

  private void fenceWhoIsGone(SimulatedWatch present) {
    for (SimulatedWatch.Gone gone : present.due(machine.clock().nanoTime())) {
      ask(new FenceBroker(gone.broker(), gone.brokerEpoch()), fenced -> {});
    }
  }

  private void next() {
    if (leading && !committing && !waiting.isEmpty()) {
      decide(waiting.removeFirst());
    }
  }

  private <T> void decide(Request<T> request) {
    Decision<T> decision;
    try {
      decision = decisions.decide(image, request.request());
    } catch (WireException refused) {
      cluster.trace().note("controller %s refuses: %s".formatted(machine.id(), refused));
      request.answer().accept(new Reply<>(null, refused.error(), image.version()));
      next();
      return;
    }
    commit(
        decision,
        () ->
            request
                .answer()
                .accept(new Reply<>(decision.reply(), ErrorCode.NONE, image.version())));
  }

  private void commit(Decision<?> decision, Runnable then) {
    committing = true;
    onceCommitted = then;
    for (List<MetadataEvent> write : decision.writes()) {
      List<MetadataEvent> events = cluster.sabotage().decided(image, write);
      if (cluster.random().nextInt(ONE_IN_SPLIT) == 0) {
        events.forEach(event -> unwritten.addLast(List.of(event)));
      } else {
        unwritten.addLast(events);
      }
    }
    write();
  }

  private void write() {
    MetadataJournal open = journal;
    if (open == null) {
      throw new IllegalStateException("a controller without a journal decides");
    }
    if (unwritten.isEmpty()) {
      committing = false;
      onceCommitted.run();
      next();
    } else {
      underWay = unwritten.removeFirst();
      open.append(underWay);
    }
  }

  private void onCommitted() {
    observer.writerCommitted(machine.id(), machine.life(), writerEpoch);
    for (MetadataEvent event : underWay) {
      cluster.trace().note("controller %s commits %s".formatted(machine.id(), event));
      history.add(event);
      image = image.apply(event);
      observer.metadataCommitted(machine.id(), image.version(), event);
    }
    SimulatedWatch present = watch;
    if (present != null) {
      present.imageChanged(image, machine.clock().nanoTime());
    }
    List<Parked> news = List.copyOf(parked.values());
    parked.clear();
    news.forEach(subscriber -> subscriber.answer(history));
    write();
  }

  private record Request<T>(ControllerRequest<T> request, Consumer<Reply<T>> answer) {}

  private record Parked(long version, Consumer<List<MetadataEvent>> listener) {
    void answer(List<MetadataEvent> history) {
      listener.accept(List.copyOf(history.subList((int) version, history.size())));
    }
  }
}
