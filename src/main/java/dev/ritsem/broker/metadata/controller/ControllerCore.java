package dev.ritsem.broker.metadata.controller;

import dev.ritsem.base.BrokerId;
import dev.ritsem.broker.metadata.image.ClusterEvent.ClusterFormatted;
import dev.ritsem.broker.metadata.image.ClusterEvent.ControllerElected;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.MetadataEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The core of the controller: turns requests into events, with the logic of each subject. Committed
 * events change the image in the same way at runtime and during recovery.
 */
public final class ControllerCore {
  private final List<SubjectControl> subjects;
  private final Policies policies;
  private final GrowthLimit limit;
  private final Decisions decisions = new Decisions();

  public ControllerCore(List<SubjectControl> subjects) {
    this(subjects, Policies.NONE, GrowthLimit.NONE);
  }

  private ControllerCore(List<SubjectControl> subjects, Policies policies, GrowthLimit limit) {
    this.limit = limit;
    this.subjects = List.copyOf(subjects);
    this.policies = policies;
    subjects.forEach(subject -> subject.register(decisions));
  }

  /** The same core with rules of the operator. */
  public ControllerCore withPolicies(Policies operators) {
    return new ControllerCore(subjects, operators, limit);
  }

  /** The same core with a limit on the metadata as a whole. */
  public ControllerCore within(GrowthLimit another) {
    return new ControllerCore(subjects, policies, another);
  }

  /**
   * Starts a controller epoch: formats a new cluster, increases the epoch, and completes unfinished
   * changes of the previous controller.
   *
   * @param firstMetadata with which a new cluster begins; not used if the image has a cluster
   * @return the controller epoch
   * @throws IllegalStateException if the journal belongs to another cluster
   */
  public ControllerResult<Integer> start(
      ClusterImage image,
      String clusterId,
      BrokerId controller,
      List<MetadataEvent> firstMetadata) {
    List<MetadataEvent> events = new ArrayList<>();
    if (!image.isFormatted()) {
      events.add(new ClusterFormatted(clusterId));
      events.addAll(firstMetadata);
    } else if (!image.clusterId().equals(clusterId)) {
      throw new ForeignJournalException(image.clusterId(), clusterId);
    }
    int epoch = Math.addExact(image.controllerEpoch(), 1);
    events.add(new ControllerElected(controller, epoch));
    ClusterImage now = image.applyAll(events);
    for (SubjectControl subject : subjects) {
      List<MetadataEvent> completed = subject.takeOver(now);
      events.addAll(completed);
      now = now.applyAll(completed);
    }
    return new ControllerResult<>(events, epoch);
  }

  /** Starts a controller epoch; a new cluster begins empty. */
  public ControllerResult<Integer> start(
      ClusterImage image, String clusterId, BrokerId controller) {
    return start(image, clusterId, controller, List.of());
  }

  /**
   * Decides on a request.
   *
   * @throws dev.ritsem.base.WireException if the whole request is rejected; errors of single items
   *     are in the response
   */
  public <R> ControllerResult<R> decide(ClusterImage image, ControllerRequest<R> request) {
    return decide(image, request, PolicyVerdicts.ALLOWED);
  }

  /**
   * Decides on a request with the verdicts that are known.
   *
   * @param verdicts incomplete afterwards if the decision has to be made again
   */
  <R> ControllerResult<R> decide(
      ClusterImage image, ControllerRequest<R> request, PolicyVerdicts verdicts) {
    ControllerResult<R> result = decisions.decide(image, request, verdicts);
    limit.check(image, request, result.events());
    return result;
  }

  /**
   * The events of a decision, and what the subjects add if a client has requested it.
   *
   * @param client null if none has
   * @throws IllegalStateException if the events contradict the image
   */
  List<List<MetadataEvent>> writes(
      ClusterImage image, ControllerResult<?> result, @Nullable String client) {
    ClusterImage after = image.applyAll(result.events());
    if (client == null || result.events().isEmpty()) {
      return result.writes();
    }
    List<MetadataEvent> events = new ArrayList<>(result.events());
    subjects.forEach(
        subject -> events.addAll(subject.recordOf(image, after, result.events(), client)));
    return EventWrites.of(events);
  }

  /** The verdicts about a new request. */
  PolicyVerdicts newVerdicts() {
    return PolicyVerdicts.of(policies);
  }

  /** The decisions that are made periodically. */
  List<SubjectControl.Periodic> periodic() {
    return subjects.stream().flatMap(subject -> subject.periodic().stream()).toList();
  }
}
