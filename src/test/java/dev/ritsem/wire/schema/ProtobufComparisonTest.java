package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufComparisonTest {
  private static final String OTHERS =
      """
      message X { int32 a = 1; }
      message Y { int32 a = 1; }
      enum E { NONE = 0; ONE = 1; }
      enum F { ZERO = 0; }
      """;

  /** The parts of a message before and after, and what breaks; nothing if this is empty. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          int32 a = 1; | int32 a = 1; int32 b = 2; |
          int32 a = 1; int32 b = 2; | int32 a = 1; |
          int32 a = 1; | int32 c = 1; |
          int32 a = 1; | int64 a = 1; |
          int32 a = 1; | bool a = 1; |
          uint64 a = 1; | E a = 1; |
          E a = 1; | F a = 1; |
          sint32 a = 1; | sint64 a = 1; |
          string a = 1; | bytes a = 1; |
          fixed32 a = 1; | sfixed32 a = 1; |
          fixed64 a = 1; | sfixed64 a = 1; |
          int32 a = 1; | sint32 a = 1; | field 1 (a) changed type from int32 to sint32
          int32 a = 1; | fixed32 a = 1; | field 1 (a) changed type from int32 to fixed32
          fixed32 a = 1; | fixed64 a = 1; | field 1 (a) changed type from fixed32 to fixed64
          fixed32 a = 1; | float a = 1; | field 1 (a) changed type from fixed32 to float
          float a = 1; | double a = 1; | field 1 (a) changed type from float to double
          string a = 1; | int32 a = 1; | field 1 (a) changed type from string to int32
          E a = 1; | string a = 1; | field 1 (a) changed type from E to string
          string a = 1; | X a = 1; | field 1 (a) changed type from string to X
          X a = 1; | bytes a = 1; | field 1 (a) changed type from X to bytes
          X a = 1; | Y a = 1; | field 1 (a) changed type from X to Y
          X a = 1; | map<int32, int32> a = 1; | field 1 (a) changed type from X to map<int32, int32>
          map<int32, int32> a = 1; | map<int64, E> a = 1; |
          map<int32, X> a = 1; | map<int32, Y> a = 1; | field 1 (a) changed type from X to Y
          map<int32, X> a = 1; | map<string, X> a = 1; | field 1 (a) changed type from int32 to string
          string a = 1; | repeated string a = 1; |
          repeated bytes a = 1; | bytes a = 1; |
          X a = 1; | repeated X a = 1; |
          int32 a = 1; | repeated int32 a = 1; | field 1 (a) is now repeated
          repeated E a = 1; | E a = 1; | field 1 (a) is no longer repeated
          int32 a = 1; | optional int32 a = 1; |
          int32 a = 1; | int32 a = 1; oneof o { int32 b = 2; int32 c = 3; } |
          int32 a = 1; oneof o { int32 b = 2; int32 c = 3; } | int32 a = 1; |
          oneof o { int32 a = 1; } | oneof o { int32 a = 1; int32 b = 2; } |
          oneof o { int32 a = 1; int32 b = 2; } | int32 b = 2; oneof o { int32 a = 1; } |
          oneof o { int32 a = 1; int32 b = 2; } | int32 a = 1; int32 b = 2; |
          int32 a = 1; int32 b = 2; | int32 a = 1; oneof o { int32 b = 2; int32 c = 3; } |
          oneof o { int32 a = 1; int32 b = 2; } | oneof p { int32 a = 1; int32 b = 2; } |
          oneof o { int32 a = 1; int32 b = 2; } | oneof o { int32 a = 1; } | field 2 (b) was removed from oneof o, which still exists
          int32 a = 1; int32 b = 2; | oneof o { int32 a = 1; int32 b = 2; } | fields [1, 2] were moved into oneof o
          int32 a = 1; oneof o { int32 b = 2; } | oneof o { int32 b = 2; int32 a = 1; } | fields [1] were moved into oneof o
          oneof o { int32 a = 1; } oneof p { int32 b = 2; } | oneof q { int32 a = 1; int32 b = 2; } | fields [1, 2] were moved into oneof q
          message N { int32 a = 1; } | message N { int32 a = 1; string b = 2; } |
          message N { int32 a = 1; } | message N { string a = 1; } | message M.N: field 1 (a) changed type from int32
          message N { int32 a = 1; } | `` | message M.N was removed
          enum N { A = 0; } | `` |
          enum N { A = 0; B = 1; } | enum N { C = 0; } |
          """)
  void findsWhatBreaks(String before, String now, String problem) throws Exception {
    List<String> problems = message(now).problemsReading(message(before));

    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).singleElement().asString().contains(problem);
    }
    assertThat(message(now).problemsReading(message(now))).isEmpty();
  }

  private static ParsedSchema message(String body) throws InvalidSchemaException {
    return protobuf("syntax = \"proto3\"; message M { %s }\n%s".formatted(body, OTHERS));
  }

  private static ParsedSchema protobuf(String text) throws InvalidSchemaException {
    return SchemaType.PROTOBUF.parse(text, List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          optional int32 a = 1; | required int32 a = 1; | field 1 (a) is now required
          optional int32 a = 1; | optional int32 a = 1; required int32 b = 2; | field 2 (b) was added as a required field
          optional int32 a = 1; required int32 b = 2; | optional int32 a = 1; | field 2 (b) was required and has been removed
          required int32 a = 1; | optional int32 a = 1; |
          """)
  void requiredFieldsMustStay(String before, String now, String problem) throws Exception {
    List<String> problems =
        protobuf("message M { %s }".formatted(now))
            .problemsReading(protobuf("message M { %s }".formatted(before)));

    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).containsExactly("message M: " + problem);
    }
  }

  @Test
  void messagesMayMoveButNotLeave() throws Exception {
    ParsedSchema both = protobuf("package p; message A {} message B {}");

    assertThat(protobuf("package p; message B {} message A {}").problemsReading(both)).isEmpty();
    assertThat(protobuf("package p; message A {}").problemsReading(both))
        .containsExactly("message p.B was removed");
    assertThat(both.problemsReading(protobuf("package p; message A {}"))).isEmpty();
    assertThat(protobuf("package q; message A {} message B {}").problemsReading(both))
        .containsExactly("the package changed from p to q");
    assertThat(protobuf("message A {}").problemsReading(protobuf("package p; message A {}")))
        .containsExactly("the package changed from p to none");
  }

  @Test
  void messagesOfImportsAreComparedWithTheirOldVersion() throws Exception {
    String text = "import \"unit.proto\"; message A { optional p.Unit unit = 1; }";
    ParsedSchema before = withUnit(text, "optional int32 length = 1;");

    assertThat(withUnit(text, "optional int64 length = 1;").problemsReading(before)).isEmpty();
    assertThat(withUnit(text, "optional string length = 1;").problemsReading(before))
        .containsExactly("message p.Unit: field 1 (length) changed type from int32 to string");
  }

  private static ParsedSchema withUnit(String text, String unit) throws InvalidSchemaException {
    return SchemaType.PROTOBUF.parse(
        text,
        List.of(new ReferencedSchema("unit.proto", "package p; message Unit { " + unit + " }")));
  }

  @Test
  void recursiveMessagesAreComparedOnce() throws Exception {
    String text =
        "message A { optional B b = 1; } message B { repeated A a = 1; optional %s x = 2; }";

    assertThat(protobuf(text.formatted("int32")).problemsReading(protobuf(text.formatted("float"))))
        .containsExactly("message B: field 2 (x) changed type from float to int32");
  }
}
