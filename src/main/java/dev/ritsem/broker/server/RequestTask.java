package dev.ritsem.broker.server;

import dev.ritsem.base.concurrent.HeapExhaustion;
import dev.ritsem.wire.protocol.MalformedRequestException;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work for one request. Whatever it throws ends the client's connection and nothing else: a
 * request without a response would block all later ones of its connection.
 */
public final class RequestTask {
  private static final Logger log = LoggerFactory.getLogger(RequestTask.class);

  private RequestTask() {}

  /** Runs work on another thread, where the {@link RequestDispatcher} does not see its failure. */
  // An Error, such as StackOverflowError, would otherwise end the node.
  public static void run(Executor executor, RequestContext context, Reply reply, Runnable work) {
    executor.execute(
        () -> {
          try {
            work.run();
          } catch (RuntimeException | Error fault) {
            failed(context.api(), reply, fault);
          }
        });
  }

  /** Closes the connection of a request that has failed; its log line names the client. */
  static void failed(ApiKeys api, Reply reply, Throwable fault) {
    if (fault instanceof Error) {
      // The trace of a deep recursion has a thousand lines, and a client can repeat it.
      StackTraceElement[] trace = fault.getStackTrace();
      reply.closeConnection(
          "%s failed: %s%s".formatted(api.name, fault, trace.length == 0 ? "" : " at " + trace[0]));
      HeapExhaustion.report(fault);
    } else if (fault instanceof MalformedRequestException) {
      reply.closeConnection("%s request rejected: %s".formatted(api.name, fault.getMessage()));
    } else {
      log.error("{} failed", api.name, fault);
      reply.closeConnection("%s failed: %s".formatted(api.name, fault));
    }
  }
}
