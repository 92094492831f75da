package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.base.concurrent.CompletionCause;
import dev.ritsem.base.limit.TaskAttempt;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ExecutionException;

/** Looks schemas up in the registry of the cluster that has the records. */
record ClusterLookup(RemoteRegistry registry) implements SchemaLookup {
  private static final int NOT_FOUND = 404;

  @Override
  public JsonNode withId(int id) throws IOException, InterruptedException {
    return get("/schemas/ids/{id}", Map.of("id", Integer.toString(id)));
  }

  @Override
  public JsonNode version(String subject, int version) throws IOException, InterruptedException {
    return get(
        "/subjects/{subject}/versions/{version}",
        Map.of("subject", subject, "version", Integer.toString(version)));
  }

  private JsonNode get(String path, Map<String, String> values)
      throws IOException, InterruptedException {
    TaskAttempt.leaveQuickThreads();
    try {
      // Parsed here, because the reply arrives on an event loop.
      return RemoteRegistry.read(
          registry
              .send("GET " + path, values, Map.of("deleted", "true"), NullNode.instance)
              .toCompletableFuture()
              .get());
    } catch (ExecutionException | RegistryException | UncheckedIOException e) {
      Throwable cause = CompletionCause.of(e);
      throw cause instanceof RegistryException fault && fault.status() == NOT_FOUND
          ? new FileNotFoundException("not found in the schema registry")
          : new IOException("the schema registry does not respond: " + cause.getMessage(), cause);
    }
  }
}
