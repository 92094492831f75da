package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.concurrent.NewestResult;
import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.base.limit.OperationLimit;
import dev.ritsem.client.internal.diagnostics.GroupReader.Names;
import dev.ritsem.client.internal.diagnostics.ListedGroups.AllIds;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * The names of groups for many callers, from one listing at a time. Each caller chooses its names
 * in its own turn, for which the next listing does not wait. It takes the listing that is the
 * newest by then, so callers that wait keep only one in memory. A listing has no time limit of its
 * own, after which the next listing would add to a slow broker's work. Thread-safe.
 */
final class SharedListing {
  private final ClusterReader reader;
  private final SingleFlight<ClusterReader, Void> listings = new SingleFlight<>();
  private final NewestResult<AllIds> newest = new NewestResult<>();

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
    return newest.during(() ->
        listings
            .runAfresh(reader, this::list)
            .thenApplyAsync(
                ended ->
                    newest
                        .get()
                        .allOrNone(
                            wanted, GroupReader::bytesOfName, OperationLimit.LISTED_NAMES.bytes()),
                turns));
  }

  private CompletionStage<Void> list() {
    return reader.state().thenCompose(new ListedGroups(reader)::allIds).thenAccept(newest::keep);
  }
}
