package dev.ritsem.wire.registryclient;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;

/** A small schema registry: responds as Confluent's does to clients that read. */
public final class TestRegistry implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String ORDER =
      """
      {"type": "record", "name": "Order", "fields": [
        {"name": "id", "type": "long"}, {"name": "customer", "type": "string"}]}\
      """;

  private final HttpServer server;
  private final Map<String, Map<String, Object>> schemas = new ConcurrentHashMap<>();

  /** The path and the credentials of each request. */
  final List<String> requests = new CopyOnWriteArrayList<>();

  TestRegistry(HttpServer server) {
    this.server = server;
    server.createContext("/", this::respond);
    server.start();
  }

  /** Starts a registry on a free port. */
  public static TestRegistry start() throws IOException {
    return new TestRegistry(
        HttpServer.create(new InetSocketAddress(InetAddress.getByName("localhost"), 0), 0));
  }

  public String url() {
    return "http://localhost:" + server.getAddress().getPort();
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Registers a schema; its references are name, subject and version. */
  void add(String path, String type, String text, List<Map<String, Object>> references) {
    schemas.put(path, Map.of("schemaType", type, "schema", text, "references", references));
  }

  /** Registers the schema of orders, and returns one as producers write it. */
  public byte[] order(int schema, long id, String customer) throws IOException {
    schemas.put("/schemas/ids/" + schema, Map.of("schema", ORDER));
    Schema order = new Schema.Parser().parse(ORDER);
    GenericData.Record value = new GenericData.Record(order);
    value.put("id", id);
    value.put("customer", customer);
    return avro(schema, order, value);
  }

  /** Removes all schemas. */
  public void forget() {
    schemas.clear();
  }

  /** A value as Confluent's serializer writes it, by Avro's own encoder. */
  static byte[] avro(int id, Schema schema, Object value) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(prefix(id));
    BinaryEncoder encoder = EncoderFactory.get().directBinaryEncoder(out, null);
    new GenericDatumWriter<>(schema).write(value, encoder);
    return out.toByteArray();
  }

  static byte[] prefix(int id) {
    return ByteBuffer.allocate(5).put((byte) 0).putInt(id).array();
  }

  private void respond(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getRawPath();
    requests.add(path + " " + exchange.getRequestHeaders().getFirst("Authorization"));
    Map<String, Object> found = schemas.get(path);
    byte[] body =
        JSON.writeValueAsBytes(
            found == null ? Map.of("error_code", 40403, "message", "Schema not found") : found);
    exchange.sendResponseHeaders(found == null ? 404 : 200, body.length);
    try (exchange) {
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
