package dev.ritsem.registry;

import dev.ritsem.registryclient.RegistryReply;
import dev.ritsem.security.access.RequestAccess;
import java.util.concurrent.CompletionStage;

/**
 * Answers calls of another API that brokers pass on to each other in the same way as those of the
 * registry. Thread-safe; does not block.
 */
public interface ForwardedCalls {
  /** Whether an operation belongs to this API. */
  boolean serves(String operation);

  /**
   * Answers a call. Faults are responses, too.
   *
   * @param user may do less than this node
   */
  CompletionStage<RegistryReply> answer(RegistryCall call, RequestAccess user);
}
