package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueCheckTest {
  /** Bytes in hexadecimal digits, and what is wrong with them; nothing if this is empty. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'int' | 0a |
          'int' | `` | the value is truncated
          'int' | 0a0a | 1 trailing bytes
          'int' | ffffffffff0f | a number has more than 32 bits
          'long' | ffffffffffffffffffff7f | a number has more than 64 bits
          'boolean' | 01 |
          'boolean' | 02 | a boolean is neither 0 nor 1
          'string' | 0461 | the value is truncated
          'string' | 01 | the value is truncated
          ['null','int'] | 020a |
          ['null','int'] | 040a | Index 2 out of bounds
          {'type':'enum','name':'E','symbols':['A']} | 02 | Index 1 out of bounds
          {'type':'array','items':'int'} | 0402040100 | the value is truncated
          {'type':'array','items':'int'} | 04020400 |
          {'type':'record','name':'R','fields':[{'name':'km','type':'int'}]} | 0a |
          """)
  void checksAvro(String schema, String bytes, String problem) throws Exception {
    check(SchemaType.AVRO, schema.replace('\'', '"'), HexFormat.of().parseHex(bytes), problem);
  }

  /** In front stands which message it is. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          000805 |
          00 |
          0002 | the value
          02020a0161 |
          0204 | the schema has no message 2
          01 | the value does not identify a message type in its schema
          0008ff | the value
          """)
  void checksProtobuf(String bytes, String problem) throws Exception {
    String schema = "syntax = \"proto3\"; message A { int32 a = 1; } message B { string b = 1; }";
    check(SchemaType.PROTOBUF, schema, HexFormat.of().parseHex(bytes), problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'type':'object','properties':{'km':{'type':'integer','maximum':9}}} | {'km':5} |
          {'type':'object','properties':{'km':{'type':'integer','maximum':9}}} | {'km':10} | /km is above the maximum
          {'type':'object','properties':{'km':{'type':'integer','maximum':9}}} | {'km':'5'} | /km is not of type integer
          {'type':'object','required':['km']} | {} | is missing the property km
          {'items':{'items':{'type':'string'}}} | [[],['a',1]] | /1/1 is not of type string
          {'pattern':'^a+$'} | 'aab' | does not match the pattern "^a+$"
          {'uniqueItems':true} | [1,2,1.0] | /2 is a duplicate
          {'oneOf':[{'minimum':1},{'minimum':2}]} | 3 | matches more than one alternative
          {'dependentRequired':{'a':['b']}} | {'a':1} | is missing the property b
          {'contains':{'type':'string'},'maxContains':1} | ['a','b'] | has 2 items that match 'contains'
          {'if':{'type':'string'},'then':{'minLength':2}} | 'a' | has a length of 1
          true | {'a' | Unexpected end-of-input
          true | 1 2 | Trailing token
          true | `` | the value is empty
          """)
  void checksJson(String schema, String value, String problem) throws Exception {
    byte[] bytes = value.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    check(SchemaType.JSON, schema.replace('\'', '"'), bytes, problem);
  }

  /** protobuf-java would make a descriptor with the enum's name for each. */
  @Test
  void manyUnknownConstantsAreTooLarge() throws Exception {
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(value);
    out.writeRawByte(0);
    for (int number = 1; number < 100_000; number++) {
      out.writeEnum(1, number);
    }
    out.flush();

    check(
        SchemaType.PROTOBUF,
        "syntax = 'proto3'; message M { repeated %1$s e = 1; } enum %1$s { A = 0; }"
            .formatted("E".repeat(900)),
        value.toByteArray(),
        "bytes of memory");
  }

  private static void check(SchemaType type, String schema, byte[] value, String problem)
      throws InvalidSchemaException {
    ByteBuffer bytes = ByteBuffer.wrap(value);
    String found = type.parse(schema, List.of()).problemOf(bytes);
    if (problem == null) {
      assertThat(found).isEmpty();
    } else {
      assertThat(found).contains(problem);
    }
    assertThat(bytes.remaining()).isEqualTo(value.length);
  }

  @Test
  @Timeout(20)
  void longNamesAndNumbersCountAsWork() throws Exception {
    for (String last :
        List.of(
            "{\"required\":[\"€" + "x".repeat(900_000) + "\"]}",
            "{\"not\":{},\"multipleOf\":1." + "3".repeat(990) + "}")) {
      StringBuilder schema = new StringBuilder("{\"$ref\":\"#/d/0\",\"d\":{");
      for (int i = 0; i < 40; i++) {
        schema.append(
            "\"%d\":{\"anyOf\":[{\"$ref\":\"#/d/%d\"},{\"$ref\":\"#/d/%2$d\"}]},"
                .formatted(i, i + 1));
      }
      schema.append("\"40\":").append(last).append("}}");
      String value = last.contains("required") ? "{}" : "1" + "0".repeat(990);

      check(
          SchemaType.JSON,
          schema.toString(),
          value.getBytes(StandardCharsets.UTF_8),
          "too expensive to evaluate");
    }
  }

  /** A short schema and a short value can stand for any amount of work. */
  @Test
  void theWorkIsLimited() throws Exception {
    String twice = "\"a%d\":{\"allOf\":[{\"$ref\":\"#/d/a%d\"},{\"$ref\":\"#/d/a%d\"}]},";
    StringBuilder schema = new StringBuilder("{\"$ref\":\"#/d/a0\",\"d\":{");
    for (int i = 0; i < 60; i++) {
      schema.append(twice.formatted(i, i + 1, i + 1));
    }
    schema.append("\"a60\":{}}}");

    assertThat(
            SchemaType.JSON
                .parse(schema.toString(), List.of())
                .problemOf(ByteBuffer.wrap(new byte[] {'1'})))
        .isEqualTo("the schema is too expensive to evaluate for this value");
    assertThat(
            SchemaType.AVRO
                .parse("{\"type\":\"array\",\"items\":\"null\"}", List.of())
                .problemOf(ByteBuffer.wrap(HexFormat.of().parseHex("feffffff0f00"))))
        .isEqualTo("the value has more than 1,000,000 elements");
  }
}
