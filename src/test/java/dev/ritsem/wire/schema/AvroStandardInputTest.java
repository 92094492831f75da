package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.ManualAttempts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AvroStandardInputTest {
  private static final String REJECTED = "rejected";
  private static final int SCHEMAS = 3_000;
  private static final int VALUES_PER_SCHEMA = 10;

  private static final List<String> SCALARS =
      List.of(
          ("null true false 0 -0 -1 64 2147483647 2147483648 -9223372036854775808"
                  + " 9223372036854775808 1.0 -0.0 1.5 1e3 0.1 16777217.0 3e9 1e19 1e39 1e400 1e-400"
                  + " '' 'A' 'C' 'ab' 'é' '€' '\\ud800' '1' 'NaN' 'INF' '-INF' 'Infinity'"
                  + " '-Infinity' 'nan' [] [1]")
              .split(" "));

  @Test
  @Tag("pre-merge")
  void agreesWithAvrosOwnDecoderOnRandomValues() throws Exception {
    RandomAvroSchemas schemas = new RandomAvroSchemas(1);
    Random random = new Random(1);
    int accepted = 0;
    for (int i = 0; i < SCHEMAS; i++) {
      Schema schema = new Schema.Parser().parse(schemas.schema());
      // See aRecordWithoutFieldsMustBeAnObject. Avro overflows its stack on endless records.
      if (schema.toString().contains("\"fields\":[]") || isEndless(schema)) {
        continue;
      }
      for (int j = 0; j < VALUES_PER_SCHEMA; j++) {
        accepted += assertAgrees(schema.toString(), value(schema, random, 6)) ? 1 : 0;
      }
    }
    assertThat(accepted)
        .isBetween(SCHEMAS * VALUES_PER_SCHEMA / 4, SCHEMAS * VALUES_PER_SCHEMA * 9 / 10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "boolean", "int", "long", "float", "double", "bytes", "string"})
  void agreesOnPrimitives(String type) throws Exception {
    for (String value : SCALARS) {
      assertAgrees("'" + type + "'", value);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'a':1,'b':2,'c':3}",
        "{'c':3,'b':2,'a':1}",
        "{'a':1,'old':2,'c':3}",
        "{'old':2,'a':1,'c':3}",
        "{'c':3,'a':1,'old':2}",
        "{'a':1,'old':2,'b':4,'c':3}",
        "{'a':1,'b':2}",
        "{'x':0,'a':1,'b':2,'c':3}",
        "{'a':1,'b':2,'c':3,'x':[0]}",
        "{'a':1,'a':4,'b':2,'c':3}",
        "{'c':4,'c':3,'a':1,'b':2}",
        "{'a':1,'b':2,'c':3,'a':4}"
      })
  void agreesOnAliasesAndOnUnknownAndRepeatedMembers(String value) throws Exception {
    String record =
        "{'type':'record','name':'R','fields':[{'name':'a','type':'int'},"
            + "{'name':'b','type':'int','aliases':['old']},{'name':'c','type':'int','default':0}]}";

    assertAgrees(record, value);
    assertAgrees(array(record), "[" + value + "]");
  }

  /** The bytes of a key choose its partition. */
  @ParameterizedTest
  @ValueSource(strings = {"", ",'avro.java.string':'String'"})
  void agreesOnTheOrderOfAMap(String property) throws Exception {
    for (int size = 0; size < 70; size++) {
      assertAgrees(
          "{'type':'map','values':'int'%s}".formatted(property),
          "{" + each(size, i -> "'é%s':%s".formatted(i * i % 61, i)) + "}");
    }
  }

  /** Avro's decoder never looks at one that ends the value. */
  @Test
  void aRecordWithoutFieldsMustBeAnObject() throws Exception {
    ParsedSchema schema = parse(record("R", 0, i -> ""));

    assertThat(schema.bytesOf("{}")).isEmpty();
    assertThatThrownBy(() -> schema.bytesOf("5")).isInstanceOf(IOException.class);
  }

  /** Avro's decoder takes the end of that object for the end of the record. */
  @Test
  void anUnknownObjectAfterTheFieldsIsSkipped() throws Exception {
    assertThat(parse(array(record("R", 1, i -> "'int'"))).bytesOf("[{\"f0\":1,\"x\":{}}]"))
        .containsExactly(2, 2, 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [{'f0':null},{}] | #/1 is missing the field f0
          [{'x':1,'f0':null}] | #/0 has an unknown or repeated field x
          [{'f0':1}] | #/0/f0 must be null or an object that names a type of the union, such as {"string":"a"}
          [{'f0':{'long':1}}] | #/0/f0 has no type long in its union
          [{'f0':{'int':'a'}}] | #/0/f0 must be int, but is a
          """)
  void anErrorNamesThePlace(String value, String message) throws Exception {
    ParsedSchema schema = parse(array(record("R", 1, i -> "['null','int']")));

    assertThatThrownBy(() -> schema.bytesOf(json(value))).hasMessage(message);
  }

  @Test
  void aListMayBeAsDeepAsJson() throws Exception {
    ParsedSchema list = parse(record("R", 1, i -> "['null','R']"));
    IntFunction<String> value =
        levels -> json("{'f0':{'R':".repeat(levels) + "{'f0':null}" + "}}".repeat(levels));

    assertThat(list.bytesOf(value.apply(249))).hasSize(250);
    assertThatThrownBy(() -> list.bytesOf(value.apply(250))).hasMessageContaining("depth");
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aLargeEnumIsNeitherResolvedNorSearched() throws Exception {
    String symbols =
        "{'type':'enum','name':'E','symbols':[%s]}".formatted(each(65_000, "'s%s'"::formatted));
    ParsedSchema schema = parse(record("R", 5, i -> array(i == 0 ? symbols : "'E'")));
    String many = each(20_000, i -> "'s64999'");

    assertThat(schema.bytesOf(json("{" + each(5, i -> "'f%s':[%s]".formatted(i, many)) + "}")))
        .hasSizeGreaterThan(300_000);
  }

  @Test
  @Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aValueDoesNotPayForTheTypesThatItDoesNotUse() throws Exception {
    String x = record("X", 1, i -> "'int'");
    String c = record("C", 30, i -> i == 0 ? record("B", 30, j -> "'A'") : "'B'");
    String d = record("D", 15_200, i -> i == 0 ? x : i < 15_000 ? "'X'" : i == 15_000 ? c : "'C'");
    ParsedSchema schema = parse(record("A", 1, i -> array(d)));

    for (int i = 0; i < 100; i++) {
      assertThat(schema.bytesOf("{\"f0\":[]}")).containsExactly(0);
    }
  }

  @Test
  void aValueWithManyPartsLeavesTheQuickThreads() throws Exception {
    assertLeavesQuickThreads(array("'int'"), "[" + each(100_000, i -> "0") + "]");
  }

  @Test
  void aValueThatIsCopiedAtManyLevelsLeavesTheQuickThreads() throws Exception {
    assertLeavesQuickThreads(
        record("R", 1, i -> "['string','R']"),
        "{'f0':{'R':".repeat(200)
            + "{'f0':{'string':'%s'}}".formatted("a".repeat(500_000))
            + "}}".repeat(200));
  }

  private static void assertLeavesQuickThreads(String text, String value) throws Exception {
    ParsedSchema schema = parse(text);
    ManualAttempts attempts = new ManualAttempts();

    var encoded =
        attempts
            .threads
            .of("ada")
            .attempt(() -> {
              try {
                return schema.bytesOf(json(value));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    attempts.runQuick();

    assertThat(encoded).isNotDone();
    attempts.runAll();
    assertThat(encoded).isCompleted();
  }

  /** Returns whether the value is accepted. */
  private static boolean assertAgrees(String text, String value) throws Exception {
    ParsedSchema schema = parse(text);
    String expected = outcome(() -> avrosBytes(new Schema.Parser().parse(json(text)), json(value)));

    assertThat(outcome(() -> schema.bytesOf(json(value))))
        .as("%s as %s", value, text)
        .isEqualTo(expected);
    return !expected.equals(REJECTED);
  }

  private static String outcome(Callable<byte[]> encoding) throws Exception {
    try {
      return HexFormat.of().formatHex(encoding.call());
    } catch (IOException | AvroRuntimeException e) {
      return REJECTED;
    }
  }

  /** As in Confluent's REST proxy. */
  private static byte[] avrosBytes(Schema schema, String json) throws IOException {
    Object value =
        new GenericDatumReader<>(schema, schema, new GenericData().setFastReaderEnabled(false))
            .read(null, DecoderFactory.get().jsonDecoder(schema, json));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    new GenericDatumWriter<>(schema)
        .write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
    return bytes.toByteArray();
  }

  private static boolean isEndless(Schema schema) {
    return isEndless(schema, List.of(), 0);
  }

  /** The last so many of the open records contain the type directly. */
  private static boolean isEndless(Schema type, List<String> open, int direct) {
    return switch (type.getType()) {
      case ARRAY -> isEndless(type.getElementType(), open, 0);
      case MAP -> isEndless(type.getValueType(), open, 0);
      case UNION -> type.getTypes().stream().anyMatch(branch -> isEndless(branch, open, 0));
      case RECORD -> {
        if (open.contains(type.getFullName())) {
          yield open.indexOf(type.getFullName()) >= open.size() - direct;
        }
        List<String> inner = new ArrayList<>(open);
        inner.add(type.getFullName());
        yield type.getFields().stream().anyMatch(one -> isEndless(one.schema(), inner, direct + 1));
      }
      default -> false;
    };
  }

  /** Most of its parts fit. */
  private static String value(Schema schema, Random random, int levels) {
    if (levels == 0 || random.nextInt(12) == 0) {
      return pick(SCALARS, random);
    }
    return switch (schema.getType()) {
      case NULL -> "null";
      case BOOLEAN -> "" + random.nextBoolean();
      case INT -> "" + (random.nextInt() >> random.nextInt(32));
      case LONG -> "" + (random.nextLong() >> random.nextInt(64));
      case FLOAT, DOUBLE -> "" + random.nextGaussian();
      case STRING, BYTES -> "'" + "aÿ".repeat(random.nextInt(50)) + "'";
      case FIXED -> "'" + "ÿ".repeat(schema.getFixedSize()) + "'";
      case ENUM -> "'" + pick(schema.getEnumSymbols(), random) + "'";
      case ARRAY ->
          "[%s]"
              .formatted(
                  each(random.nextInt(4), i -> value(schema.getElementType(), random, levels - 1)));
      case MAP ->
          "{%s}"
              .formatted(
                  each(
                      random.nextInt(5),
                      i ->
                          "'k%s':%s"
                              .formatted(
                                  random.nextInt(20),
                                  value(schema.getValueType(), random, levels - 1))));
      case UNION -> {
        Schema branch = pick(schema.getTypes(), random);
        String value = value(branch, random, levels - 1);
        yield value.equals("null") && random.nextBoolean()
            ? value
            : "{'%s':%s%s}"
                .formatted(
                    random.nextInt(10) == 0 ? branch.getName() : branch.getFullName(),
                    value,
                    random.nextInt(10) == 0 ? ",'x':1" : "");
      }
      case RECORD -> {
        List<String> members = new ArrayList<>();
        for (Schema.Field field : schema.getFields()) {
          if (random.nextInt(20) > 0) {
            members.add(
                "'%s':%s".formatted(field.name(), value(field.schema(), random, levels - 1)));
          }
        }
        if (random.nextInt(5) == 0) {
          members.add("'x':" + pick(SCALARS, random));
        }
        Collections.shuffle(members, random);
        yield "{" + String.join(",", members) + "}";
      }
    };
  }

  private static String record(String name, int fields, IntFunction<String> type) {
    return "{'type':'record','name':'%s','fields':[%s]}"
        .formatted(name, each(fields, i -> "{'name':'f%s','type':%s}".formatted(i, type.apply(i))));
  }

  private static String array(String items) {
    return "{'type':'array','items':%s}".formatted(items);
  }

  private static ParsedSchema parse(String text) throws InvalidSchemaException {
    return SchemaType.AVRO.parse(json(text), List.of());
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static String each(int count, IntFunction<String> text) {
    return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining(","));
  }

  private static <T> T pick(List<T> from, Random random) {
    return from.get(random.nextInt(from.size()));
  }
}
