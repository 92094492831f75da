package dev.ritsem.broker.http;

import dev.ritsem.base.limit.MemoryBudget;
import dev.ritsem.base.limit.SharedBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The part of the node's memory budget that the work of HTTP users takes. Thread-safe. */
public record UserMemory(MemoryBudget budget) {
  private static final int RETRY_S = 10;

  /**
   * Does some work that holds memory until it ends, even if the client has left before.
   *
   * @throws HttpException with status 429, without the work, if the user or all users hold too much
   */
  public <T> CompletionStage<T> during(String user, long bytes, Supplier<CompletionStage<T>> work) {
    return holding(user, bytes, claim -> work.get());
  }

  /** The same for work that learns later how much it holds, and then resizes its claim. */
  public <T> CompletionStage<T> holding(
      String user, long bytes, Function<SharedBudget<String>.Claim, CompletionStage<T>> work) {
    SharedBudget<String>.Claim claim = orRefuse(budget.transients().tryPin(user, bytes));
    return CompletableFuture.completedFuture(claim)
        .thenCompose(work)
        .whenComplete((done, failure) -> claim.release());
  }

  /** Does work that learns from brokers, step by step, how much it keeps while it waits. */
  public <T> CompletionStage<T> reading(
      String user, Function<ReadingMemory, CompletionStage<T>> work) {
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    return CompletableFuture.completedFuture(new ReadingMemory(budget.transients(), user, end))
        .thenCompose(work)
        .whenComplete((done, failure) -> end.complete(true));
  }

  /** Refuses with status 429 if the budget has refused a pin. */
  static SharedBudget<String>.Claim orRefuse(SharedBudget<String>.@Nullable Claim claim) {
    if (claim == null) {
      throw refusal();
    }
    return claim;
  }

  /** The response to a request that has had no effect for lack of memory. */
  public static HttpException refusal() {
    return HttpException.tooManyRequests(
        "this node has no memory for more pending requests; let some finish", RETRY_S);
  }
}
