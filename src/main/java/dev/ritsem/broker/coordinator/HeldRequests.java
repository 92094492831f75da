package dev.ritsem.broker.coordinator;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.coordinator.PartitionCoordinator.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The requests that arrive while a partition loads. Most loads take milliseconds, and a refused
 * client would back off for much longer. So requests wait, in order, during the first {@link
 * #LIMIT} of a load. Their number is limited by {@link CoordinatorHandle#enter}. For one actor.
 */
final class HeldRequests {
  static final Duration LIMIT = Duration.ofSeconds(2);

  private final List<Request> held = new ArrayList<>();
  private boolean hasExpired;

  void add(Request request) {
    held.add(request);
    if (hasExpired) {
      expire();
    }
  }

  /** The load takes long: clients are told so, from now on at once. */
  void expire() {
    hasExpired = true;
    takeAll().forEach(request -> request.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
  }

  /** The coordinator stops. */
  void abandon() {
    takeAll().forEach(Request::undelivered);
  }

  /** Removes the requests and returns them, oldest first. */
  List<Request> takeAll() {
    List<Request> all = List.copyOf(held);
    held.clear();
    return all;
  }
}
