package dev.ritsem.multijvm.memory;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the {@linkplain KnownRoutes HTTP endpoints} can make a node hold. */
final class HttpFloods {
  static final String JSON = "application/json";

  private static final String RECORDS = "application/vnd.kafka.json.v2+json";
  private static final String CONSUMER = "/kafka/consumers/{group}/instances/{instance}";
  private static final String TOPIC = "/kafka/topics/" + Attacker.TOPIC;
  private static final String MANY_RECORDS =
      "{'records':[" + "{'value':0},".repeat(9_999) + "{'value':0}]}";

  /** Endpoints that add state, with the cheapest way to add much. */
  static final Map<String, Flood> ADDING =
      Map.of(
          "POST " + CONSUMER + "/subscription",
          Flood.of("HTTP consumers", HttpFloods::subscribe),
          "GET /kafka/topics/{topic}/records",
          Flood.of(
              "event streams",
              attacker -> attacker.http("GET " + TOPIC + "/records?from=start", JSON, "")),
          "POST /kafka/topics/{topic}",
          Flood.of(
              "records over HTTP",
              attacker -> attacker.http("POST " + TOPIC, RECORDS, MANY_RECORDS)),
          "POST /registry/subjects/{subject}/versions",
          Flood.of("schemas", HttpFloods::register),
          "GET /api/transactions",
          Flood.times(30, "live pages", HttpFloods::watchTransactions),
          "POST /kafka/consumers/{group}",
          Flood.times(300, "new names in JSON", HttpFloods::sendNewNames),
          "POST /api/topics/{topic}/records",
          Flood.of(
              "headers from the console",
              attacker ->
                  attacker.http(
                      "POST /api/topics/" + Attacker.TOPIC + "/records",
                      JSON,
                      "{'headers':[" + "0,".repeat(1_000_000) + "0]}")),
          "POST /login",
          Flood.of("HTTP sessions", attacker -> attacker.http("POST /login", JSON, "")));

  /** Bodies whose parsed form is many times their size. */
  static final List<String> LARGE_BODIES =
      List.of(
          "{}",
          "{'a':[" + "{},".repeat(300_000) + "{}]}",
          "[" + "[],".repeat(2_000_000) + "[]]",
          // One character beyond Latin-1 doubles every copy of a string.
          "{'records':[{'headers':[{'key':'" + "a".repeat(9_990_000) + "€'}]}]}");

  private HttpFloods() {}

  private static void subscribe(Attacker attacker) throws IOException {
    String group = "/kafka/consumers/" + attacker.name(0);
    attacker.http("POST " + group, JSON, "{'name':'one'}");
    String topics =
        Stream.generate(() -> "'" + attacker.name(240) + "'")
            .limit(990)
            .collect(Collectors.joining(","));
    attacker.http(
        "POST " + group + "/instances/one/subscription", JSON, "{'topics':[" + topics + "]}");
  }

  private static void sendNewNames(Attacker attacker) throws IOException {
    attacker.http(
        "POST /kafka/consumers/denied",
        JSON,
        Stream.generate(() -> "'" + attacker.name(49_000) + "':0")
            .limit(20)
            .collect(Collectors.joining(",", "{", "}")));
  }

  /** JSON needs six bytes for each character of these IDs. */
  private static void watchTransactions(Attacker attacker) throws IOException {
    for (int i = 0; i < 50; i++) {
      KafkaFloods.init(attacker, Attacker.PREFIX + i + "\1".repeat(30_000));
    }
    attacker.readFirstEvent("GET /api/transactions");
  }

  private static void register(Attacker attacker) throws IOException {
    String fields =
        Stream.generate(() -> "{\\'name\\':\\'f" + attacker.number() + "\\',\\'type\\':\\'int\\'}")
            .limit(20_000)
            .collect(Collectors.joining(","));
    attacker.http(
        "POST /registry/subjects/" + attacker.name(0) + "-value/versions",
        JSON,
        "{'schema':'{\\'type\\':\\'record\\',\\'name\\':\\'R\\',\\'fields\\':[" + fields + "]}'}");
  }
}
