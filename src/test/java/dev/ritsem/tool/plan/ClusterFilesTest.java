package dev.ritsem.tool.plan;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.assertj.core.api.InstanceOfAssertFactories.collection;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclBinding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterFilesTest {
  private static final String TOPIC =
      """
      apiVersion: kafka.strimzi.io/v1
      kind: KafkaTopic
      metadata: { name: rides }
      spec:
      """;

  private static final String USER =
      """
      apiVersion: kafka.strimzi.io/v1
      kind: KafkaUser
      metadata: { name: billing }
      spec:
      """;

  /** Reads documents as from standard input. */
  static WantedCluster read(String text) {
    InputStream input = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    try {
      return ClusterFiles.read(List.of(ClusterFiles.STANDARD_INPUT), input);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aTopicIsRead() {
    WantedTopic topic =
        read("""
        apiVersion: kafka.strimzi.io/v1beta2
        kind: KafkaTopic
        metadata:
          name: rides-2
          namespace: kafka
          labels: { strimzi.io/cluster: prod }
        spec:
          topicName: Rides_2
          partitions: 6
          replicas: 3
          config:
            retention.ms: 604800000
            segment.bytes: "1073741824"
            cleanup.policy: [compact, delete]
            preallocate: true
            min.cleanable.dirty.ratio: 0.25
        status: { topicId: x }
        """)
            .topics()
            .get("Rides_2");

    assertThat(topic)
        .extracting(WantedTopic::partitions, WantedTopic::replicas, WantedTopic::managed)
        .containsExactly(6, 3, true);
    assertThat(topic)
        .extracting(WantedTopic::config, as(MAP))
        .extractingFromEntries(one -> one.getKey() + "=" + one.getValue())
        .containsExactly(
            "cleanup.policy=compact,delete at standard input:14",
            "min.cleanable.dirty.ratio=0.25 at standard input:16",
            "preallocate=true at standard input:15",
            "retention.ms=604800000 at standard input:12",
            "segment.bytes=1073741824 at standard input:13");
  }

  @Test
  void aUserIsRead() {
    WantedUser user =
        read(USER
                + """
                  authentication:
                    type: scram-sha-512
                    password: { valueFrom: { secretKeyRef: { name: my-secret, key: pass.word } } }
                  quotas: { producerByteRate: 5000000, requestPercentage: 55 }
                  authorization:
                    type: simple
                    acls:
                      - resource: { type: topic, name: rides, patternType: prefix }
                        operations: [Read, Describe]
                      - { resource: { type: cluster }, operation: IdempotentWrite, host: 10.0.0.7, type: deny }
                """)
            .users()
            .get("billing");

    assertThat(user)
        .extracting(WantedUser::login, WantedUser::passwordVariable, WantedUser::quotas)
        .containsExactly(
            true,
            "MY_SECRET_PASS_WORD",
            Map.of("producer_byte_rate", 5_000_000.0, "request_percentage", 55.0));
    assertThat(user)
        .extracting(WantedUser::acls, as(collection(AclBinding.class)))
        .extracting(AclRule::text)
        .containsExactlyInAnyOrder(
            "allow Read on topic rides*",
            "allow Describe on topic rides*",
            "deny IdempotentWrite on the cluster from 10.0.0.7");
  }

  @Test
  void aUserWithACertificateHasItsName() {
    assertThat(read(USER + "  authentication: { type: tls }\n").users()).containsKey("CN=billing");
  }

  /** As of kubectl get -o yaml. */
  @Test
  void aListIsReadAndOtherKindsAreNamed() {
    WantedCluster wanted =
        read(
            """
            apiVersion: v1
            kind: List
            items:
            - { apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: { name: a }, spec: {} }
            - { apiVersion: kafka.strimzi.io/v1, kind: KafkaNodePool, metadata: { name: b } }
            - apiVersion: kafka.strimzi.io/v1
              kind: KafkaTopic
              metadata: { name: c, annotations: { strimzi.io/managed: "false" } }
              spec: {}
            ---
            ---
            { apiVersion: v1, kind: Secret }
            """);

    assertThat(wanted.topics().values())
        .extracting(topic -> topic.name() + " " + topic.managed())
        .containsExactly("a true", "c false");
    assertThat(wanted.notices())
        .containsExactly(
            "Not compared: 1 documents of kind KafkaNodePool in kafka.strimzi.io/v1",
            "Not compared: 1 documents of kind Secret in v1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "partitions: 0             | :5: spec.partitions is '0', but must be an integer from 1 to 2147483647",
        "partitions: 99999999999   | an integer from 1 to",
        "partitions: six           | :5: spec.partitions is 'six'",
        "replicas: 40000           | from 1 to 32767",
        "partition: 3              | :5: spec.partition is not a known field (did you mean partitions?)",
        "colour: red               | spec.colour is not a known field; valid fields are config, partitions",
        "topicName: a/b            | :5: spec.topicName is not a valid topic name",
        "config: { a: yes }        | :5: spec.config.a has the value yes, which YAML parsers interpret differently",
        "config: { a: 0644 }       | has the value 0644",
        "config: { a: 6.048e+08 }  | has the value 6.048e+08",
        "config: { a: }            | spec.config.a has no value",
        "config: { a: { b: c } }   | spec.config.a must be a single value",
        "config: { a: 1, a: 2 }    | :5: spec.config.a is specified twice",
        "config: [a]               | :5: spec.config must be an object with fields",
        "config: {                 | :6: invalid YAML"
      })
  void anErrorInATopicNamesItsPlace(String line, String problem) {
    assertThatThrownBy(() -> read(TOPIC + "  " + line + "\n"))
        .isInstanceOf(InvalidFilesException.class)
        .hasMessageContaining(problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "quotas: { producerByteRate: -1 }           | must be a non-negative number",
        "quotas: { producerByterate: 1 }            | did you mean producerByteRate?",
        "authentication: { type: scram-sha-256 }    | but must be one of",
        "authentication: { type: scram-sha-512, password: secret } | password must be an object",
        "authentication: { type: scram-sha-512, password: { value: secret } } | passwords do not belong in files",
        "authorization: { acls: [] }                | spec.authorization.type is missing",
        "authorization: { type: simple, acls: [ { resource: { type: topic, name: '', patternType: prefix }, operations: [Read] } ] } | acls[0].resource.name is missing",
        "authorization: { type: simple, acls: [ { resource: { type: topic, name: a }, operations: [Raed] } ] } | contains 'Raed'; valid values are All, Alter",
        "authorization: { type: simple, acls: [ { resource: { type: topic, name: a }, host: a.example, operations: [Read] } ] } | acls[0].host is 'a.example', but must be *",
        "authorization: { type: simple, acls: [ { resource: { type: topic, name: a } } ] } | operations is missing"
      })
  void anErrorInAUserNamesItsPlace(String line, String problem) {
    assertThatThrownBy(() -> read(USER + "  " + line + "\n"))
        .isInstanceOf(InvalidFilesException.class)
        .hasMessageContaining(problem)
        .hasMessageContaining("standard input:5");
  }

  @Test
  void allErrorsOfAllFilesAreFoundTogether(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("a.yaml"), TOPIC + "  partitions: 0\n");
    Files.createDirectories(directory.resolve("more/.git"));
    Files.writeString(
        directory.resolve("more/b.yml"),
        TOPIC + "  replicas: 1\n---\n" + TOPIC + "  replicas: 0\n");
    Files.writeString(directory.resolve("more/c.json"), "{\"kind\": \"KafkaTopic\"}");
    Files.writeString(directory.resolve("more/d.yaml"), TOPIC + "  replicas: 1\n");
    Files.writeString(directory.resolve("more/.git/e.yaml"), "no object");
    Files.writeString(directory.resolve("notes.txt"), "no object");
    Files.write(directory.resolve("z.yaml"), new byte[] {(byte) 0xff, (byte) 0xfe, 'a'});

    assertThatThrownBy(
            () -> ClusterFiles.read(List.of(directory.toString()), InputStream.nullInputStream()))
        .hasMessageContainingAll(
            "a.yaml:5: spec.partitions",
            "b.yml:11: spec.replicas",
            "c.json:1: apiVersion is missing",
            "d.yaml:1: rides is already defined at ",
            "z.yaml: is not valid UTF-8")
        .hasMessageNotContaining("no object");
  }

  @Test
  void aSchemaCanBeInAFileOfItsOwn(@TempDir Path directory) throws IOException {
    String document =
        """
        apiVersion: schemaregistry.jikkou.io/v1beta2
        kind: SchemaRegistrySubject
        metadata: { name: rides-value }
        spec: { schemaType: AVRO, schema: { $ref: schemas/ride.avsc } }
        """;
    Path file = Files.writeString(directory.resolve("rides.yaml"), document);
    assertThatThrownBy(
            () -> ClusterFiles.read(List.of(file.toString()), InputStream.nullInputStream()))
        .hasMessageContaining("rides.yaml:4: spec.schema.$ref cannot be read");
    Files.createDirectory(directory.resolve("schemas"));
    Files.writeString(directory.resolve("schemas/ride.avsc"), "\"int\"");

    assertThat(
            ClusterFiles.read(List.of(file.toString()), InputStream.nullInputStream())
                .schemas()
                .values())
        .extracting(schema -> schema.versions().get(0).body().toString())
        .containsExactly("{\"schemaType\":\"AVRO\",\"schema\":\"\\\"int\\\"\"}");
  }

  /** A few lines that would be terabytes. */
  @Test
  void aliasesAreBounded() {
    StringBuilder text = new StringBuilder("a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n");
    for (int level = 1; level <= 200; level++) {
      text.append("a%d: &a%<d [%s]%n".formatted(level, ("*a" + (level - 1) + ", ").repeat(9)));
    }

    assertThatThrownBy(() -> read(text.toString()))
        .isInstanceOf(InvalidFilesException.class)
        .hasMessageContaining("aliases");
    assertThatThrownBy(() -> read("[".repeat(100_000)))
        .isInstanceOf(InvalidFilesException.class)
        .hasMessageContaining("Nesting Depth");
  }

  @Test
  void aListInItselfIsAnError() {
    assertThatThrownBy(() -> read("&all\nkind: List\nitems: [ *all ]\n"))
        .isInstanceOf(InvalidFilesException.class)
        .hasMessageContaining("apiVersion is missing");
  }

  @Test
  void fieldsCanBeShared() {
    assertThat(
            read("""
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaTopic
            metadata: { name: a }
            spec: &all { partitions: 4 }
            ---
            apiVersion: kafka.strimzi.io/v1
            kind: KafkaTopic
            metadata: { name: b }
            spec:
              config: &often { retention.ms: 1 }
            ---
            apiVersion: v1
            kind: List
            items:
            - apiVersion: kafka.strimzi.io/v1
              kind: KafkaTopic
              metadata: { name: c }
              spec: &c { partitions: 4, replicas: 2 }
            - apiVersion: kafka.strimzi.io/v1
              kind: KafkaTopic
              metadata: { name: d }
              spec: { <<: *c, partitions: 5 }
            """)
                .topics()
                .get("d"))
        .extracting(WantedTopic::partitions, WantedTopic::replicas)
        .containsExactly(5, 2);
  }

  @Test
  void emptyInputIsAnErrorUnlessItSaysSo() {
    assertThatThrownBy(() -> read("")).hasMessageContaining("standard input: is empty");
    assertThat(read("---").topics()).isEmpty();
  }

  @Test
  void aLinkedDirectoryIsReadOnce(@TempDir Path home) throws IOException {
    Path cluster = Files.createDirectory(home.resolve("cluster"));
    Path shared = Files.createDirectory(cluster.resolve("shared"));
    Files.writeString(shared.resolve("rides.yaml"), TOPIC + "  partitions: 1");
    Files.createSymbolicLink(cluster.resolve("topics"), shared);
    Files.createSymbolicLink(cluster.resolve("loop"), home);

    assertThat(
            ClusterFiles.read(List.of(cluster.toString()), InputStream.nullInputStream()).topics())
        .containsOnlyKeys("rides");
  }
}
