package dev.ritsem.service.console;

import dev.ritsem.browse.RecordBrowser;
import dev.ritsem.browse.RecordFilter;
import dev.ritsem.browse.RecordSearch;
import dev.ritsem.browse.RecordSearch.Step;
import dev.ritsem.http.EventStream;
import dev.ritsem.http.HttpCall;
import dev.ritsem.http.HttpException;
import dev.ritsem.http.HttpPath;
import dev.ritsem.http.HttpReply;
import dev.ritsem.model.Clock;
import dev.ritsem.model.CompletionCause;
import dev.ritsem.model.SharedBudget;
import dev.ritsem.model.ShellWords;
import dev.ritsem.registryclient.SchemaDecoder;
import dev.ritsem.security.access.RequestAccess;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/**
 * Sends the records of a search to one client. After each step the search rests as long as the step
 * took, so that it never takes more than half of a thread. It ends when the client leaves.
 */
final class RecordStream {
  private static final int SEARCHES_MAX = 32;
  private static final int SEARCHES_OF_USER_MAX = 8;
  private static final int RECORDS_MAX = 1_000;
  private static final Duration POLL = Duration.ofMillis(300);

  private final BooleanSupplier mayRead;
  private final RecordSearch search;
  private final EventStream stream;
  private final Clock clock;

  /** The searches of this node. */
  private final SharedBudget<String> running;

  /** Whether nothing more may be sent. */
  private volatile boolean ended;

  private RecordStream(
      BooleanSupplier mayRead,
      RecordSearch search,
      EventStream stream,
      Clock clock,
      SharedBudget<String> running) {
    this.mayRead = mayRead;
    this.search = search;
    this.stream = stream;
    this.clock = clock;
    this.running = running;
  }

  /** For the searches of one node. */
  static SharedBudget<String> limit() {
    return new SharedBudget<>(SEARCHES_MAX, SEARCHES_OF_USER_MAX);
  }

  /** The options of a search. */
  static HttpPath.Plan describe(HttpPath.Plan plan) {
    return plan.option("partition", "Only this partition.")
        .option("offset", "The first offset.")
        .option("latest", "Begins so many records before the end of each partition.")
        .option("since", "Only records from this time on, in ms since 1970.")
        .option("until", "Only records before this time.")
        .option("where", "A condition, as for: ritsem tail --where.")
        .option("max", "Ends after so many records.")
        .option("follow", "Set: goes on with new records.");
  }

  /** Begins a search for a user who may read the topic. */
  static HttpReply open(
      HttpCall call,
      RecordBrowser records,
      Function<RequestAccess, @Nullable SchemaDecoder> schemas,
      Clock clock,
      SharedBudget<String> running) {
    String topic = call.part("topic");
    if (!call.access().allows(AclOperation.READ, ResourceType.TOPIC, topic)) {
      throw HttpException.missingPermission(
          call.access(), "Read", "topic", ShellWords.option("--read", topic));
    }
    long partition = call.number("partition", -1, Integer.MAX_VALUE);
    long offset = call.number("offset", -1, Long.MAX_VALUE);
    RecordSearch.Query query =
        new RecordSearch.Query(
            topic,
            partition < 0 ? null : (int) partition,
            RecordFilter.parse(call.parameter("where").orElse("")),
            call.number("latest", 0, RECORDS_MAX),
            offset < 0 ? null : offset,
            call.number("since", 0, Long.MAX_VALUE),
            call.number("until", Long.MAX_VALUE, Long.MAX_VALUE),
            (int) call.number("max", RECORDS_MAX, RECORDS_MAX),
            call.parameter("follow").isPresent());
    return new HttpReply.Events(
        stream ->
            new RecordStream(
                    () -> call.access().allowsQuietly(AclOperation.READ, ResourceType.TOPIC, topic),
                    records.search(
                        query,
                        schemas.apply(call.access()),
                        (delayMs, task) -> stream.later(Duration.ofMillis(delayMs), task)),
                    stream,
                    clock,
                    running)
                .begin(call.owner()));
  }

  private void begin(String owner) {
    stream.onClose(
        running.claim(
                owner,
                1,
                () ->
                    fail(
                        new HttpException(
                            429, "This search has ended, because you have begun newer ones")))
            ::release);
    step();
  }

  private void step() {
    if (ended) {
      return;
    }
    if (!stream.isReady()) {
      stream.later(POLL, this::step);
      return;
    }
    // A search may last for days.
    if (!mayRead.getAsBoolean()) {
      fail(RequestAccess.refusal(AclOperation.READ, ResourceType.TOPIC));
      return;
    }
    long begin = clock.nanoTime();
    var unused =
        search
            .next()
            .whenComplete(
                (step, failure) -> {
                  if (failure != null) {
                    fail(failure);
                  } else {
                    advance(step, Duration.ofNanos(clock.nanoTime() - begin));
                  }
                });
  }

  private void advance(Step step, Duration took) {
    if (ended) {
      return;
    }
    stream.send("records", HttpReply.jsonBytes(step));
    if (step.progress().done()) {
      stream.send("end", HttpReply.jsonBytes(step.progress()));
      stream.end();
      return;
    }
    boolean atEnd = step.progress().searched() >= step.progress().total();
    stream.later(atEnd ? POLL : took, this::step);
  }

  private void fail(Throwable failure) {
    ended = true;
    String reason = String.valueOf(CompletionCause.of(failure).getMessage());
    stream.send("fault", HttpReply.jsonBytes(Map.of("error", reason)));
    stream.end();
  }
}
