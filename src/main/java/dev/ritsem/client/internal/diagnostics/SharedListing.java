package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.client.internal.diagnostics.GroupReader.Names;
import dev.ritsem.client.internal.diagnostics.ListedGroups.AllIds;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The names of groups for many callers, from one listing at a time. Each caller chooses its names
 * in its own turn, for which the next listing does not wait. It takes the listing that is the
 * newest by then, so callers that wait keep only one in memory. A listing has no time limit of its
 * own, after which the next listing would add to a slow broker's work. Thread-safe.
 */
final class SharedListing {
  private final ClusterReader reader;
  private final SingleFlight<ClusterReader, Void> listings = new SingleFlight<>();

  private final AtomicReference<Shared> shared = new AtomicReference<>(new Shared(0, null));

  /**
   * The listing that is kept.
   *
   * @param callers wait for a listing or their turn, or choose
   * @param newest null if there are no callers
   */
  private record Shared(int callers, @Nullable AllIds newest) {
    Shared entered() {
      return new Shared(callers + 1, newest);
    }

    Shared left() {
      return new Shared(callers - 1, callers == 1 ? null : newest);
    }
  }

  SharedListing(ClusterReader reader) {
    this.reader = reader;
  }

  /**
   * The names of the wanted groups, from a listing that begins after this call; none if any is
   * missing.
   *
   * @param turns of the caller; test the groups
   */
  CompletionStage<Names> names(Predicate<String> wanted, Executor turns) {
    shared.updateAndGet(Shared::entered);
    return listings
        .runAfresh(reader, this::list)
        .thenApplyAsync(
            ended ->
                Objects.requireNonNull(Objects.requireNonNull(shared.get()).newest())
                    .allOrNone(
                        wanted, GroupReader::bytesOfName, OperationLimit.LISTED_NAMES.bytes()),
            turns)
        .whenComplete((names, failure) -> shared.updateAndGet(Shared::left));
  }

  private CompletionStage<Void> list() {
    return reader.state().thenCompose(new ListedGroups(reader)::allIds).thenAccept(this::keep);
  }

  private void keep(AllIds listing) {
    shared.updateAndGet(before -> new Shared(before.callers(), listing));
  }
}
