package dev.ritsem.service.rest;

import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.SharedBudget;
import dev.ritsem.base.limit.UserThreads;
import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpReply;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.broker.http.UserMemory;
import dev.ritsem.client.internal.diagnostics.KeyReader;
import dev.ritsem.service.ServiceContext;
import dev.ritsem.wire.calls.KeyPage;
import dev.ritsem.wire.calls.KeyRead;
import dev.ritsem.wire.routing.BrokerClient;
import dev.ritsem.wire.routing.PayerTag;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The endpoint that reads one page of a key's records, with a {@code ReadKey} call to the leader.
 *
 * @param pending limits the number of pages in memory
 * @param turns limits the number of pages of a user that are read or parsed
 * @param threads begin the reads that had to wait
 * @param decoders parse the leaders' responses, and decode their records
 */
record KeyReadRoute(
    ServiceContext node,
    BrokerClient leaders,
    UserTopics topics,
    UserQuotas quotas,
    UserMemory pending,
    Limiter<String> turns,
    Executor threads,
    UserThreads decoders) {
  private static final int RECORDS_MAX = 1_000;
  private static final int PAGES_OF_USER_MAX = 4;

  /** The response of the leader, its records, and their JSON, which is copied once. */
  static final long READING_BYTES = 4L * KeyPageReply.PAGE_BYTES;

  HttpRoute path(String prefix) {
    return RequestedKey.withOptions(
            HttpRoute.get(
                prefix + "/topics/{topic}/keys/{key}",
                "Returns a key's last sequence number and a page of its records."))
        .option(
            "from",
            "The first sequence number to return (default 1), or last for only the last record.")
        .option("max", "The maximum number of records, from 0 to 1000 (the default).")
        .option("format", "If binary, returns the exact bytes of every value in valueBase64.")
        .answerLater(this::answer);
  }

  private CompletionStage<HttpReply> answer(HttpCall call) {
    KeyRead read = request(call);
    KeyReader reader = new KeyReader(PayerTag.on(leaders, call::owner), decoders.of(call.owner()));
    KeyPageReply reply =
        new KeyPageReply(read, isBinary(call) ? null : node.schemasOf(call.access()), node.clock());
    Supplier<CompletionStage<KeyPage>> page =
        () ->
            reader
                .read(topics.existing(read.topic()), read)
                .thenApply(found -> {
                  var _ = quotas.read(call.access(), reply.storedBytes(found));
                  return found;
                });
    return pending.holding(
        call.owner(),
        READING_BYTES,
        claim ->
            quotas
                .mayRead(call.access())
                .thenCompose(may -> withRetries(call.owner(), claim, page, reply)));
  }

  /** Each attempt takes a turn, so that a partition without a leader delays no other reads. */
  CompletionStage<HttpReply> withRetries(
      String user,
      SharedBudget<String>.Claim claim,
      Supplier<CompletionStage<KeyPage>> read,
      KeyPageReply reply) {
    return node.retries().run("Reading the key", () -> inTurn(user, claim, read, reply));
  }

  /**
   * Reads a page and writes it. A record with many headers takes many times the size of a page,
   * which shows only when it is parsed, so a user has few pages at a time.
   */
  private CompletionStage<HttpReply> inTurn(
      String user,
      SharedBudget<String>.Claim claim,
      Supplier<CompletionStage<KeyPage>> read,
      KeyPageReply reply) {
    return turns
        .acquireWhenFree(user, PAGES_OF_USER_MAX, threads)
        .thenCompose(acquired -> read.get())
        .thenCompose(page -> {
          claim.add(Math.max(0, reply.storedBytes(page) - KeyPageReply.PAGE_BYTES));
          return reply.of(page, decoders.of(user));
        })
        .whenComplete((done, failure) -> turns.release(user, 1));
  }

  private KeyRead request(HttpCall call) {
    RequestedKey key = RequestedKey.of(call, topics.toRead(call.access(), call.part("topic")));
    boolean onlyLast = call.parameter("from").filter("last"::equals).isPresent();
    long from = onlyLast ? 1 : call.number("from", 1, Long.MAX_VALUE);
    int max = (int) call.number("max", RECORDS_MAX, RECORDS_MAX);
    return new KeyRead(
        key.topic(),
        key.partition(),
        key.bytes(),
        from,
        Long.MAX_VALUE,
        onlyLast ? Math.min(1, max) : max,
        onlyLast);
  }

  private static boolean isBinary(HttpCall call) {
    Optional<String> format = call.parameter("format");
    if (format.isPresent() && !format.get().equals("binary")) {
      throw HttpException.badRequest("format must be binary or absent, not " + format.get());
    }
    return format.isPresent();
  }
}
