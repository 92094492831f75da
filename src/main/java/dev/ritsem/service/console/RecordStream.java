package dev.ritsem.service.console;

import dev.ritsem.base.ShellWords;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.concurrent.FairPlaces;
import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.time.Clock;
import dev.ritsem.base.time.Timers;
import dev.ritsem.broker.http.EventStream;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.client.internal.browse.PageQuery;
import dev.ritsem.client.internal.browse.RecordBrowser;
import dev.ritsem.client.internal.browse.RecordDecoder;
import dev.ritsem.client.internal.browse.RecordFilter;
import dev.ritsem.client.internal.browse.RecordPage;
import dev.ritsem.client.internal.browse.RecordPager;
import dev.ritsem.client.internal.diagnostics.ClusterState;
import dev.ritsem.wire.registryclient.SchemaDecoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Sends a page of records to one client, with interim results during a long search. After each step
 * the search rests as long as the step took, so that it never takes more than half of a thread. It
 * ends when the client leaves.
 *
 * <p>Only the memory budget and the connections limit the searches of all users together. Their
 * steps wait for a place, which goes to the user whose steps have taken the least time.
 */
final class RecordStream {
  private static final int SEARCHES_OF_USER_MAX = 8;

  /** A step holds a whole batch, and goes on after its client has left. */
  private static final int STEPS_MAX = 32;

  private static final int STEPS_OF_USER_MAX = 2;

  private static final int RECORDS_MAX = 1_000;
  private static final int RECORDS_DEFAULT = 50;
  private static final Duration INTERIM_INTERVAL = Duration.ofSeconds(1);
  private static final Duration POLL = Duration.ofMillis(300);

  private final BooleanSupplier mayRead;
  private final EventStream stream;
  private final Clock clock;
  private final SearchTime time;

  private final Searches searches;
  private final String owner;

  /**
   * Null when nothing more may be sent. The connection keeps this object for as long as its client
   * does not read, and must not keep the page with it.
   */
  private volatile @Nullable CompletionStage<RecordPager> search;

  /** The place of a step that has yet to begin. Whoever takes it from here must free it. */
  private final AtomicReference<FairPlaces.@Nullable Place> nextPlace = new AtomicReference<>();

  /** For the pager and the page so far, which the search keeps between its steps. */
  private final SharedBudget<String>.Claim kept;

  /** Their size. A step pins it, because a cancellation does not end the step. */
  private long keptBytes;

  private long pagerBytes;
  private long sentNanos;

  /** The searches of one node, and their steps in progress, by user. */
  static final class Searches {
    private final SharedBudget<String> running =
        new SharedBudget<>(Integer.MAX_VALUE, SEARCHES_OF_USER_MAX);
    private final FairPlaces steps = new FairPlaces(STEPS_MAX, STEPS_OF_USER_MAX);
    private final MemoryBudget budget;

    Searches(MemoryBudget budget) {
      this.budget = budget;
    }
  }

  private RecordStream(
      BooleanSupplier mayRead,
      CompletionStage<RecordPager> search,
      EventStream stream,
      Clock clock,
      SearchTime time,
      Searches searches,
      String owner) {
    this.mayRead = mayRead;
    this.search = search;
    this.stream = stream;
    this.clock = clock;
    this.time = time;
    this.searches = searches;
    this.owner = owner;
    this.sentNanos = clock.nanoTime();
    this.kept =
        searches.budget.transients().claim(owner, 0, () -> cancel("the node is short of memory"));
  }

  /** The options of a search. */
  static HttpRoute.Plan describe(HttpRoute.Plan plan) {
    return plan.option("partition", "Only this partition.")
        .option("backward", "If set, reads from newer to older records.")
        .option(
            "cursor",
            "Where to start: one offset per selected partition, separated by dots, as in the fields older and newer of a page.")
        .option("time", "Where to start without a cursor, in milliseconds since the epoch.")
        .option("floor", "A cursor below which nothing is read.")
        .option("where", "A filter, in the syntax of ritsem tail --where.")
        .option("size", "The maximum number of records: 1 to 1000, by default 50.")
        .option("keys", "The key decoder: auto, string, hex, base64, integer or float.")
        .option("values", "The value decoder, with the same choices.");
  }

  /** Begins a search for a user who may read the topic. */
  static HttpReply open(
      HttpCall call,
      RecordBrowser records,
      Refreshed<ClusterState> cluster,
      Function<RequestAccess, @Nullable SchemaDecoder> schemas,
      Clock clock,
      Searches searches) {
    String topic = call.part("topic");
    if (!call.access().allows(AclOperation.READ, ResourceType.TOPIC, topic)) {
      throw HttpException.missingPermission(
          call.access(), "Read", "topic", ShellWords.option("--read", topic));
    }
    long partition = call.number("partition", -1, Integer.MAX_VALUE);
    long timeMs = call.number("time", -1, Long.MAX_VALUE);
    PageQuery query =
        new PageQuery(
            topic,
            partition < 0 ? null : (int) partition,
            call.parameter("backward").isPresent(),
            cursor(call, "cursor"),
            timeMs < 0 ? null : timeMs,
            cursor(call, "floor"),
            (int) Math.max(1, call.number("size", RECORDS_DEFAULT, RECORDS_MAX)),
            RecordFilter.parse(call.parameter("where").orElse("")),
            decoder(call, "keys"),
            decoder(call, "values"));
    // A step can outlast the connection, so the search must not keep the call.
    RequestAccess access = call.access();
    SearchTime time = new SearchTime(records.threadsOf(access.account()), clock);
    return new HttpReply.Events(stream ->
        new RecordStream(
                () -> access.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, topic),
                stateFor(call, cluster)
                    .thenApply(state ->
                        records.pager(
                            access.account(),
                            state,
                            query,
                            schemas.apply(access),
                            timersOf(stream),
                            time)),
                stream,
                clock,
                time,
                searches,
                call.owner())
            .begin());
  }

  /** The reading keeps a search that waits for it, also after its client has left. */
  private static CompletionStage<ClusterState> stateFor(
      HttpCall call, Refreshed<ClusterState> cluster) {
    try {
      return call.whilePending(() -> call.after(cluster.get()));
    } catch (HttpException tooMany) {
      return CompletableFuture.failedFuture(tooMany);
    }
  }

  /** A pause ends when the client leaves, or its step would never end. */
  private static Timers timersOf(EventStream stream) {
    return (delayMs, task) -> {
      CompletableFuture<Void> over = new CompletableFuture<>();
      Callbacks.onSuccess(over, task);
      stream.later(Duration.ofMillis(delayMs), () -> over.complete(null));
      stream.onClose(() -> over.complete(null));
    };
  }

  private static List<Long> cursor(HttpCall call, String name) {
    try {
      return call.parameter(name).stream()
          .flatMap(text -> Stream.of(text.split("\\.", -1)))
          .map(Long::valueOf)
          .toList();
    } catch (NumberFormatException e) {
      throw HttpException.badRequest(name + " must be a list of offsets, separated by dots");
    }
  }

  private static RecordDecoder decoder(HttpCall call, String name) {
    String wanted = call.parameter(name).orElse("auto");
    return Stream.of(RecordDecoder.values())
        .filter(decoder -> decoder.name().equalsIgnoreCase(wanted))
        .findFirst()
        .orElseThrow(() -> HttpException.notFound("decoder " + wanted));
  }

  private void begin() {
    stream.onClose(this::forget);
    stream.onClose(
        searches.running.claim(owner, 1, () -> cancel("its user has too many searches running"))
            ::release);
    CompletionStage<RecordPager> created = search;
    if (created != null) {
      Callbacks.onComplete(
          created,
          (pager, failure) -> {
            if (failure != null) {
              fail(failure);
            } else {
              pagerBytes = pager.bytesInMemory();
              keep(0);
              awaitPlace();
            }
          });
    }
  }

  private void awaitPlace() {
    if (!stream.isReady()) {
      stream.later(POLL, this::awaitPlace);
      return;
    }
    FairPlaces.Place place =
        searches.steps.place(owner, () -> stream.later(Duration.ZERO, this::step));
    nextPlace.set(place);
    if (search == null) {
      leavePlace();
    }
    if (place.enter()) {
      step();
    }
  }

  private void step() {
    CompletionStage<RecordPager> running = search;
    if (running == null) {
      return;
    }
    // A search can outlast the permission.
    if (!mayRead.getAsBoolean()) {
      fail(RequestAccess.refusal(AclOperation.READ, ResourceType.TOPIC));
      return;
    }
    FairPlaces.Place place = nextPlace.getAndSet(null);
    if (place == null) {
      return;
    }
    long begin = time.nanos();
    kept.resize(0);
    SharedBudget<String>.Claim inStep = searches.budget.transients().pin(owner, keptBytes);
    PeakMemory memory = new PeakMemory(searches.budget.transients(), owner);
    Callbacks.onComplete(
        running.thenCompose(pager -> pager.next(memory)),
        (page, failure) -> {
          long tookNanos = time.nanos() - begin;
          place.finish(tookNanos);
          inStep.release();
          try (memory) {
            if (failure != null) {
              fail(failure);
            } else {
              advance(page, Duration.ofNanos(tookNanos));
            }
          } catch (RuntimeException e) {
            fail(HttpException.logged(e));
          }
        });
  }

  private void keep(long pageBytes) {
    keptBytes = pagerBytes + pageBytes;
    kept.resize(keptBytes);
  }

  private void advance(RecordPage page, Duration took) {
    if (!page.done()) {
      keep(page.bytesInMemory());
    }
    if (search == null) {
      return;
    }
    if (page.done() || clock.nanoTime() - sentNanos >= INTERIM_INTERVAL.toNanos()) {
      sentNanos = clock.nanoTime();
      stream.send("records", HttpReply.jsonBytes(page));
    }
    if (page.done()) {
      forget();
      stream.end();
    } else {
      stream.later(took, this::awaitPlace);
    }
  }

  private void forget() {
    search = null;
    kept.release();
    leavePlace();
  }

  private void leavePlace() {
    FairPlaces.Place place = nextPlace.getAndSet(null);
    if (place != null) {
      place.leave();
    }
  }

  private void cancel(String reason) {
    fail(new HttpException(429, "This search was cancelled because " + reason));
  }

  private void fail(Throwable failure) {
    if (search == null) {
      return;
    }
    forget();
    Throwable cause = CompletionCause.of(failure);
    String reason =
        String.valueOf((cause instanceof Error ? HttpException.logged(cause) : cause).getMessage());
    stream.send("fault", HttpReply.jsonBytes(Map.of("error", reason)));
    stream.end();
  }
}
