package dev.ritsem.broker.registry;

import dev.ritsem.base.limit.AttemptExecutor;
import dev.ritsem.base.limit.PeakMemory;
import dev.ritsem.wire.registryclient.RegistryReply;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A call at the node that answers it.
 *
 * @param view of the state, which is stored and at least as new as the call
 * @param writer changes the state
 * @param workers run what takes longer
 * @param memory of parsed schemas; released after each task of the workers
 * @param sizeMax of the whole registry, in bytes
 */
record RegistrySession(
    RegistryCall call,
    SubjectPermissions permissions,
    CallState view,
    RegistryWriter writer,
    AttemptExecutor workers,
    PeakMemory memory,
    long sizeMax,
    CallDeadline deadline) {
  /** Only during an attempt. */
  RegistryState state() {
    return view.get();
  }

  /** Runs one attempt to answer the call. */
  CompletionStage<RegistryReply> attempt(
      Function<RegistrySession, CompletionStage<RegistryReply>> answer) {
    return view.during(() -> answer.apply(this));
  }

  /** Answers the call anew, with the state of now. */
  CompletionStage<RegistryReply> again(
      Function<RegistrySession, CompletionStage<RegistryReply>> answer) {
    return view.catchUp(writer)
        .thenCompose(current -> workers.attempt(() -> attempt(answer)))
        .thenCompose(reply -> reply);
  }

  /** Changes the state, and makes the response on a worker. */
  <R> CompletionStage<RegistryReply> change(
      Function<RegistryState, RegistryDecision<R>> decide, Function<R, Object> response) {
    return writer
        .decide(decide)
        .thenApplyAsync(result -> RegistryReply.json(response.apply(result)), workers);
  }

  RegistryMemoryLimit limit() {
    return new RegistryMemoryLimit(sizeMax, JsonFragment.ofText(permissions.access().account()));
  }

  SchemaReader reader() {
    return new SchemaReader(state(), memory);
  }

  SubjectRules rules(String subject) {
    return new SubjectRules(state(), subject);
  }
}
