package dev.ritsem.docs;

import static dev.ritsem.testing.Patience.awaitAsserted;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.ritsem.testkit.FreePorts;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;

/** A node that serves all HTTP APIs, and the registry and REST APIs on their own ports too. */
final class DocumentedNode implements AutoCloseable {
  final int port = FreePorts.next();
  final int registryPort = FreePorts.next();
  final int restPort = FreePorts.next();
  private final StartedNode node;

  DocumentedNode(Path data) {
    node =
        StartedNode.with(
            "log.dirs=" + data,
            "ritsem.http.address=127.0.0.1:" + port,
            "ritsem.registry.port=" + registryPort,
            "ritsem.rest.port=" + restPort);
  }

  /** Waits until a port is served, and returns its OpenAPI document. */
  static JsonNode openApi(int port) throws IOException {
    awaitAsserted(() -> get(port, "/openapi"));
    return get(port, "/openapi");
  }

  static JsonNode get(int port, String path) throws IOException {
    try (InputStream body = uri(port, path).toURL().openStream()) {
      return new ObjectMapper().readTree(body);
    }
  }

  static URI uri(int port, String path) {
    return URI.create("http://127.0.0.1:" + port + path);
  }

  @Override
  public void close() {
    node.close();
  }
}
