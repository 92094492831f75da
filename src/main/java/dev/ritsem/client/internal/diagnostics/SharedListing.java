package dev.ritsem.client.internal.diagnostics;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.concurrent.SingleFlight;
import dev.ritsem.client.internal.diagnostics.GroupReader.Names;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * The names of groups for many callers, from one listing at a time. A listing ends when all of its
 * callers have chosen their names, so a broker's response is in memory only once. It has no time
 * limit of its own, after which the next listing would add to a slow broker's work. Thread-safe.
 */
final class SharedListing {
  private final ClusterReader reader;
  private final SingleFlight<ClusterReader, Void> listings = new SingleFlight<>();

  /** The callers for the next listing. The HTTP server bounds their number. */
  private final Queue<Caller> waiting = new ConcurrentLinkedQueue<>();

  private record Caller(Predicate<String> wanted, CompletableFuture<Names> names) {
    CompletableFuture<Boolean> complete(CompletionStage<Names> result) {
      return result
          .handle(
              (found, failure) ->
                  failure == null ? names.complete(found) : names.completeExceptionally(failure))
          .toCompletableFuture();
    }
  }

  SharedListing(ClusterReader reader) {
    this.reader = reader;
  }

  /** The names of the wanted groups, from a listing that begins after this call. */
  CompletionStage<Names> names(Predicate<String> wanted) {
    Caller caller = new Caller(wanted, new CompletableFuture<>());
    waiting.add(caller);
    return listings.runAfresh(reader, this::list).thenCompose(ended -> caller.names());
  }

  private CompletionStage<Void> list() {
    List<Caller> callers = Stream.generate(waiting::poll).takeWhile(Objects::nonNull).toList();
    CompletionStage<Function<Predicate<String>, CompletionStage<Names>>> listing =
        reader.state().thenApply(this::ask);
    return CompletableFuture.allOf(
        callers.stream()
            .map(
                caller ->
                    caller.complete(listing.thenCompose(names -> names.apply(caller.wanted()))))
            .toArray(CompletableFuture[]::new));
  }

  private Function<Predicate<String>, CompletionStage<Names>> ask(ClusterState state) {
    Map<BrokerId, CompletionStage<List<ListedGroup>>> responses = new ConcurrentHashMap<>();
    Function<BrokerId, CompletionStage<List<ListedGroup>>> once =
        broker ->
            responses.computeIfAbsent(
                broker, first -> reader.queries().groupsAt(broker, Set.of(), Set.of()));
    return wanted -> GroupReader.names(state, once, wanted);
  }
}
