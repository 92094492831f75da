package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.ritsem.base.concurrent.CompletionCause;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Looks schemas up in the registry of the cluster that has the records. */
record ClusterLookup(RemoteRegistry registry) implements SchemaLookup {
  private static final int NOT_FOUND = 404;

  @Override
  public CompletionStage<Response> requestId(int id) {
    return get("/schemas/ids/{id}", Map.of("id", Integer.toString(id)));
  }

  @Override
  public CompletionStage<Response> requestVersion(String subject, int version) {
    return get(
        "/subjects/{subject}/versions/{version}",
        Map.of("subject", subject, "version", Integer.toString(version)));
  }

  private CompletionStage<Response> get(String path, Map<String, String> values) {
    return registry
        .send("GET " + path, values, Map.of("deleted", "true"), NullNode.instance)
        .handle((reply, failure) ->
            new Response(
                failure == null ? reply.body().capacity() : 0, () -> read(reply, failure)));
  }

  private static JsonNode read(RegistryReply reply, @Nullable Throwable failure)
      throws IOException {
    if (failure != null) {
      throw failed(CompletionCause.of(failure));
    }
    try {
      return RemoteRegistry.read(reply);
    } catch (RegistryException | UncheckedIOException e) {
      throw failed(e);
    }
  }

  private static IOException failed(Throwable cause) {
    return cause instanceof RegistryException fault && fault.status() == NOT_FOUND
        ? new FileNotFoundException("not found in the schema registry")
        : new IOException("the schema registry does not respond: " + cause.getMessage(), cause);
  }
}
