package dev.ritsem.service.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Records with schemas that are in the registry already. */
@Tag("pre-merge")
@Timeout(180)
class RestSchemasTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String AVRO = "application/vnd.kafka.avro.v2+json";

  private static RestCluster rest;
  private static int boxId;

  @BeforeAll
  static void start() throws Exception {
    rest = new RestCluster();
    rest.cluster().createTopic("boxes", 1, 3, Map.of());
    rest.cluster().createTopic("others", 1, 3, Map.of());
    register("size", Map.of("schema", "{\"type\":\"enum\",\"name\":\"Size\",\"symbols\":[\"S\"]}"));
    boxId =
        register(
            "boxes-value",
            Map.of(
                "schema",
                "{\"type\":\"array\",\"items\":\"Size\"}",
                "references",
                List.of(Map.of("name", "Size", "subject", "size", "version", 1))));
  }

  @AfterAll
  static void stop() {
    rest.close();
  }

  private static int register(String subject, Map<String, Object> body) throws Exception {
    URI versions =
        URI.create(rest.url(0).replace("/kafka", "/registry/subjects/" + subject + "/versions"));
    return JSON.readTree(
            RestCluster.send(
                    HttpRequest.newBuilder(versions)
                        .POST(BodyPublishers.ofString(JSON.writeValueAsString(body))))
                .body())
        .required("id")
        .asInt();
  }

  @Test
  void anIdMustBelongToTheSubjectOfTheTopic() throws Exception {
    String body = "{\"value_schema_id\":%d,\"records\":[{\"value\":[\"S\"]}]}".formatted(boxId);

    assertThat(rest.post(1, "/topics/boxes", AVRO, body).statusCode()).isEqualTo(200);
    assertThat(rest.post(1, "/topics/others", AVRO, body).body())
        .contains("is not registered under subject others-value");
  }

  @Test
  void eachRecordOfVersionThreeNamesItsSchemaAndHasItsOwnResult() throws Exception {
    String cluster =
        JSON.readTree(rest.get(1, "/v3/clusters").body()).at("/data/0/cluster_id").asText();
    String records =
        """
        {"value": {"schema_id": %d, "data": ["S"]}}
        {"value": {"schema_version": 1, "data": ["XXL"]}}
        {"value": {"data": []}}
        {"value": {"type": "AVRO", "subject_name_strategy": "TOPIC_RECORD_NAME", "data": "A",
                   "schema": "{\\"type\\":\\"enum\\",\\"name\\":\\"Grade\\",\\"symbols\\":[\\"A\\"]}"}}
        """
            .formatted(boxId);

    String response =
        rest.post(
                1, "/v3/clusters/" + cluster + "/topics/boxes/records", "application/json", records)
            .body();

    List<JsonNode> results =
        JSON.readerFor(JsonNode.class).<JsonNode>readValues(response).readAll();
    assertThat(results)
        .extracting(one -> one.path("error_code").asInt())
        .as(response)
        .containsExactly(200, 422, 200, 200);
    assertThat(results)
        .extracting(one -> one.at("/value/subject").asText())
        .containsExactly("boxes-value", "", "boxes-value", "boxes-Grade");
  }
}
