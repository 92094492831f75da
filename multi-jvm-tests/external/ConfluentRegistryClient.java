import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.SchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.SchemaReference;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;

/**
 * Confluent's client at a schema registry. Compiled at run time against the jars of
 * confluent-registry-client-7.5.xml, hence outside the test sources.
 *
 * <p>{@code api URL} uses all that it has, and prints one line per thing that is right. {@code load
 * URL...} registers schemas until a line {@code stop} comes, and prints how many. For each line
 * {@code verify URL} it reads them all from there.
 */
public class ConfluentRegistryClient {
  private static final int CACHED = 10_000;

  /** The registered texts by id. */
  private static final Map<Integer, String> REGISTERED = new ConcurrentHashMap<>();

  private static volatile boolean stopped;

  public static void main(String[] arguments) throws Exception {
    List<String> urls = Arrays.asList(arguments).subList(1, arguments.length);
    if (arguments[0].equals("api")) {
      api(urls.get(0));
    } else {
      load(urls);
    }
  }

  private static SchemaRegistryClient client(List<String> urls) {
    return new CachedSchemaRegistryClient(urls, CACHED, Map.of());
  }

  private static AvroSchema ride(String... fields) {
    StringBuilder text = new StringBuilder("{\"type\":\"record\",\"name\":\"Ride\",\"fields\":[");
    for (String field : fields) {
      text.append(text.charAt(text.length() - 1) == '}' ? "," : "")
          .append("{\"name\":\"" + field + "\",\"type\":\"int\",\"default\":0}");
    }
    return new AvroSchema(text + "]}");
  }

  private static void api(String url) throws Exception {
    SchemaRegistryClient client = client(List.of(url));
    expect("no subjects", List.of(), List.copyOf(client.getAllSubjects()));
    expect("registered", 1, client.register("rides-value", ride("km")));
    expect("registered again", 1, client(List.of(url)).register("rides-value", ride("km")));
    expect("another subject", 1, client.register("trips-value", ride("km")));
    expect("another version", 2, client.register("rides-value", ride("km", "city")));
    expect("by id", ride("km"), client(List.of(url)).getSchemaById(1));
    expect(
        "by subject and id",
        ride("km"),
        client(List.of(url)).getSchemaBySubjectAndId("rides-value", 1));
    expect("versions", List.of(1, 2), client.getAllVersions("rides-value"));
    expect("latest", 2, client.getLatestSchemaMetadata("rides-value").getVersion());
    expect("id of a schema", 2, client(List.of(url)).getId("rides-value", ride("km", "city")));
    expect("version of a schema", 2, client.getVersion("rides-value", ride("km", "city")));
    expect("subjects of an id", 2, client.getAllSubjectsById(1).size());

    AvroSchema other = new AvroSchema("\"string\"");
    expect("compatible", true, client.testCompatibility("rides-value", ride("km", "time")));
    expect("not compatible", false, client.testCompatibility("rides-value", other));
    expect("reasons", true, client.testCompatibilityVerbose("rides-value", other).size() > 0);
    expect("refused", 409, status(() -> client.register("rides-value", other)));
    expect("level", "NONE", client.updateCompatibility("rides-value", "NONE"));
    expect("level in force", "NONE", client.getCompatibility("rides-value"));
    expect("level of all", "BACKWARD", client.getCompatibility(null));
    expect("accepted", 3, client.register("rides-value", other));
    client.deleteCompatibility("rides-value");
    expect("no level", 404, status(() -> client.getCompatibility("rides-value")));

    AvroSchema price =
        new AvroSchema(
            "{\"type\":\"record\",\"name\":\"Price\",\"fields\":[{\"name\":\"of\",\"type\":\"Ride\"}]}",
            List.of(new SchemaReference("Ride", "trips-value", 1)),
            Map.of("Ride", ride("km").canonicalString()),
            null);
    expect("with a reference", 4, client.register("prices-value", price));
    expect("resolved", price, client(List.of(url)).getSchemaById(4));
    expect("still used", 422, status(() -> client.deleteSubject("trips-value")));

    expect("mode", "READONLY", client.setMode("READONLY", "trips-value"));
    expect("read only", 422, status(() -> client.register("trips-value", ride("x"))));
    expect("deleted version", 3, client.deleteSchemaVersion("rides-value", "3"));
    expect("deleted subject", List.of(1, 2), client.deleteSubject("rides-value"));
    expect("gone for good", List.of(1, 2, 3), client.deleteSubject("rides-value", true));
    expect("missing", 404, status(() -> client(List.of(url)).getSchemaById(2)));
  }

  private interface Call {
    Object run() throws IOException, RestClientException;
  }

  private static int status(Call call) throws IOException {
    try {
      return call.run() == null ? 0 : 200;
    } catch (RestClientException e) {
      return e.getStatus();
    }
  }

  private static void expect(String what, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError(what + ": " + actual + " instead of " + expected);
    }
    System.out.println(what);
  }

  private static void load(List<String> urls) throws Exception {
    Thread loading = new Thread(() -> register(client(urls)));
    loading.start();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.equals("count")) {
        System.out.println("registered " + REGISTERED.size());
      } else if (line.equals("stop")) {
        stopped = true;
        loading.join();
        System.out.println("stopped after " + REGISTERED.size());
      } else {
        verify(line.substring("verify ".length()));
      }
    }
  }

  /** A schema counts when the registry has returned its id. */
  private static void register(SchemaRegistryClient client) {
    for (int i = 0; !stopped; i++) {
      AvroSchema schema = ride("f" + i);
      while (true) {
        try {
          int id = client.register("load-" + i + "-value", schema);
          String before = REGISTERED.put(id, schema.canonicalString());
          if (before != null) {
            System.out.println("id " + id + " has two schemas");
          }
          break;
        } catch (IOException | RestClientException e) {
          // As an application would, it tries again.
          Thread.yield();
        }
      }
    }
  }

  private static void verify(String url) throws Exception {
    SchemaRegistryClient client = client(List.of(url));
    int right = 0;
    for (Map.Entry<Integer, String> one : REGISTERED.entrySet()) {
      String text = client.getSchemaById(one.getKey()).canonicalString();
      right += text.equals(one.getValue()) ? 1 : 0;
    }
    System.out.println("verified " + right + " of " + REGISTERED.size());
  }
}
