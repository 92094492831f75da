package dev.ritsem.wire.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProtobufSchemaTest {
  private static final List<ReferencedSchema> UNIT =
      List.of(
          new ReferencedSchema(
              "unit.proto",
              "syntax = \"proto3\"; package taxi; message Unit { string name = 1; }"));

  private static final String RIDE =
      """
      // About this file.
      syntax = "proto3";
      package taxi;
      import "google/protobuf/timestamp.proto";
      import "unit.proto";
      option java_package = "x\\ty";
      message Ride {
        string from_city = 1; // a comment
        repeated int32 stops = 2 [packed = false];
        map<string, Unit> units = 3;
        oneof price { double euro = 4; double dollar = 5; }
        enum Kind { ANY = 0; TAXI = 1; reserved 5 to 7; }
        Kind kind = 9;
        google.protobuf.Timestamp at = 7;
        reserved 8, 10 to 12;
        reserved "old";
        optional int64 km = 6 [json_name = "kilometers"];
        message Stop { string name = 1; }
      }
      """;

  private static final String CANONICAL =
      """
      syntax = "proto3";
      package taxi;

      import "google/protobuf/timestamp.proto";
      import "unit.proto";

      option java_package = "x\\011y";

      message Ride {
        reserved 8, 10 to 12;
        reserved "old";
        string from_city = 1;
        repeated int32 stops = 2 [packed = false];
        map<string, Unit> units = 3;
        optional int64 km = 6 [json_name = "kilometers"];
        google.protobuf.Timestamp at = 7;
        Kind kind = 9;

        oneof price {
          double euro = 4;
          double dollar = 5;
        }

        message Stop {
          string name = 1;
        }
        enum Kind {
          reserved 5 to 7;
          ANY = 0;
          TAXI = 1;
        }
      }
      """;

  /** The FileDescriptorProto that protoc 33 makes of the same file. */
  private static final String DESCRIPTOR =
      "CgpyaWRlLnByb3RvEgR0YXhpGh9nb29nbGUvcHJvdG9idWYvdGltZXN0YW1wLnByb3RvGgp1bml0LnByb3RvIqwD"
          + "CgRSaWRlEhsKCWZyb21fY2l0eRgBIAEoCVIIZnJvbUNpdHkSGAoFc3RvcHMYAiADKAVCAhAAUgVzdG9wcxIr"
          + "CgV1bml0cxgDIAMoCzIVLnRheGkuUmlkZS5Vbml0c0VudHJ5UgV1bml0cxIUCgRldXJvGAQgASgBSABSBGV1"
          + "cm8SGAoGZG9sbGFyGAUgASgBSABSBmRvbGxhchIbCgJrbRgGIAEoA0gBUgpraWxvbWV0ZXJziAEBEioKAmF0"
          + "GAcgASgLMhouZ29vZ2xlLnByb3RvYnVmLlRpbWVzdGFtcFICYXQSIwoEa2luZBgJIAEoDjIPLnRheGkuUmlk"
          + "ZS5LaW5kUgRraW5kGkQKClVuaXRzRW50cnkSEAoDa2V5GAEgASgJUgNrZXkSIAoFdmFsdWUYAiABKAsyCi50"
          + "YXhpLlVuaXRSBXZhbHVlOgI4ARoaCgRTdG9wEhIKBG5hbWUYASABKAlSBG5hbWUiHwoES2luZBIHCgNBTlkQ"
          + "ABIICgRUQVhJEAEiBAgFEAdCBwoFcHJpY2VCBQoDX2ttSgQICBAJSgQIChANUgNvbGRCBQoDeAl5YgZwcm90"
          + "bzM=";

  @Test
  void canonicalTextHasNoCommentsAndStaysTheSame() throws Exception {
    assertThat(protobuf(RIDE, UNIT).canonicalText()).isEqualTo(CANONICAL);
    assertThat(protobuf(CANONICAL, UNIT).canonicalText()).isEqualTo(CANONICAL);
  }

  /** As Confluent's registry answers, in issues 2333 and 1853 of its project. */
  @Test
  void simpleTextsAreThoseOfOtherRegistries() throws Exception {
    assertThat(
            protobuf(
                    """
                    syntax = "proto3";
                    option csharp_namespace = "Documents";
                    import "google/protobuf/timestamp.proto";
                    enum Unused { NONE = 0; }
                    message Customer {
                        google.protobuf.Timestamp created = 3;
                        CustomerType type = 8;
                        enum CustomerType { WEB = 0; }
                    }\
                    """,
                    List.of())
                .canonicalText())
        .isEqualTo(
            """
            syntax = "proto3";

            import "google/protobuf/timestamp.proto";

            option csharp_namespace = "Documents";

            message Customer {
              google.protobuf.Timestamp created = 3;
              CustomerType type = 8;

              enum CustomerType {
                WEB = 0;
              }
            }
            enum Unused {
              NONE = 0;
            }
            """);
  }

  @Test
  void descriptorsAreReadAsTheirText() throws Exception {
    ParsedSchema schema = protobuf(DESCRIPTOR, UNIT);

    // The entry type of the map stands before Stop, and keeps its index.
    String spelledOut =
        RIDE.replace("map<string, Unit> units", "repeated UnitsEntry units")
            .replace(
                "message Stop",
                "message UnitsEntry { option map_entry = true; string key = 1; Unit value = 2; }"
                    + " message Stop");
    assertThat(schema.canonicalText()).isEqualTo(protobuf(spelledOut, UNIT).normalizedText());
    assertThat(schema.problemsReading(protobuf(RIDE, UNIT))).isEmpty();
    assertThat(protobuf(RIDE, UNIT).problemsReading(schema)).isEmpty();
    assertThat(schema.normalizedText()).isEqualTo(schema.canonicalText());
  }

  /** Each entry of a map would get the defaults of all these fields, which no estimate counts. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "optional string key = 1;",
        "optional string key = 1; optional string value = 2; optional int32 more = 3;",
        "optional string key = 1; optional string value = 2 [default = 'long'];",
        "optional string key = 1 [default = 'long']; optional string value = 2;",
        "optional string key = 1; repeated string value = 2;",
        "optional string value = 2; optional string key = 1;",
        "optional M key = 1; optional string value = 2;",
        "oneof one { string key = 1; string value = 2; }",
        "optional string key = 1; optional string value = 2; extensions 3 to 9;"
      })
  void anEntryOfAMapHasOnlyAKeyAndAValue(String fields) {
    String text =
        "message M { repeated E e = 1; } message E { option map_entry = true; " + fields + " }";
    List<ReferencedSchema> imported = List.of(new ReferencedSchema("m.proto", text));

    assertThatThrownBy(() -> protobuf(text, List.of()))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining("E has the option map_entry");
    assertThatThrownBy(() -> protobuf("import 'm.proto'; message N {}", imported))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining("E has the option map_entry");
  }

  @Test
  void aNestedMessageBehindAMapKeepsItsIndex() throws Exception {
    ParsedSchema stored = protobuf(protobuf(DESCRIPTOR, UNIT).canonicalText(), UNIT);
    ParsedSchema served = protobuf(stored.text("serialized"), UNIT);

    for (ParsedSchema schema : List.of(stored, served)) {
      StringWriter text = new StringWriter();
      try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
        schema.writeJson(ByteBuffer.wrap(HexFormat.of().parseHex("0400020a0161")), json);
      }
      assertThat(text).hasToString("{\"name\":\"a\"}");
    }
  }

  @Test
  void allStandardFilesCanBeImported() throws Exception {
    assertThat(KnownProtoFiles.STANDARD).hasSize(11);
    for (String path : KnownProtoFiles.STANDARD.keySet()) {
      assertThat(
              protobuf("import \"%s\"; message M {}".formatted(path), List.of()).normalizedText())
          .contains(path);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          int32 a = 1 [(rule).most = 9]; | int32 a = 1 [(p.rule) = { most: 9 }];
          int32 a = 1 [(rule).most = 9, (rule).longest.seconds = 3]; | int32 a = 1 [(rule) = { longest { seconds: 3 } most: 0x9 }];
          int32 a = 1 [(rule) = { notes: { key: "k", value: "v" } }]; | int32 a = 1 [(rule) = { notes: [{ value: "v", key: "k" }] }];
          reserved "old"; reserved 4; reserved 5; | reserved 4, 5; reserved "old";
          """)
  void allSpellingsHaveOneNormalizedText(String one, String other) throws Exception {
    String file =
        """
        syntax = "proto3"; package p;
        import "google/protobuf/descriptor.proto"; import "google/protobuf/duration.proto";
        message Rule { uint32 most = 1; google.protobuf.Duration longest = 2; map<string, string> notes = 3; }
        extend google.protobuf.FieldOptions { Rule rule = 50001; }
        message M {
        """;
    ParsedSchema schema = protobuf(file + one + "}", List.of());

    assertThat(schema.normalizedText())
        .isEqualTo(protobuf(file + other + "}", List.of()).normalizedText())
        .isEqualTo(protobuf(schema.normalizedText(), List.of()).normalizedText());
    assertThat(protobuf(schema.text("serialized"), List.of()).standsFor(schema, false, true))
        .isTrue();
  }

  @Test
  @Timeout(30)
  void valuesAreLimitedInDepthAndMemory() throws Exception {
    ParsedSchema schema =
        protobuf(
            "syntax = \"proto3\"; message M { map<int32, M> inner = 1; repeated M all = 2; uint64 n = 3; }",
            List.of());
    ByteString deep = ByteString.EMPTY;
    for (int level = 0; level < 1_000; level++) {
      deep =
          UnknownFieldSet.newBuilder()
              .addField(
                  2 - level % 2,
                  UnknownFieldSet.Field.newBuilder().addLengthDelimited(deep).build())
              .build()
              .toByteString();
    }

    assertThat(
            schema.problemOf(ByteString.copyFrom(new byte[1]).concat(deep).asReadOnlyByteBuffer()))
        .contains("levels");
    assertThat(
            schema.problemOf(
                ByteBuffer.wrap(HexFormat.of().parseHex("00" + "1200".repeat(400_000)))))
        .contains("memory");
    assertThatThrownBy(() -> schema.bytesOf("{\"all\":[" + "{},".repeat(400_000) + "{}]}"))
        .hasMessageContaining("memory");
    assertThatThrownBy(() -> schema.bytesOf("{\"n\":\"1e500000000\"}"))
        .isInstanceOf(IOException.class);
  }

  @Test
  void optionsAndNestedMapsAreLimited() {
    assertThatThrownBy(() -> protobuf("option (a) = 1;".repeat(6_000), List.of()))
        .hasMessageContaining("custom options");
    assertThatThrownBy(() -> protobuf("message M {" + "map<a,".repeat(10_000), List.of()))
        .hasMessageContaining("levels");
  }

  @Test
  void wellKnownTypesCannotFillTheHeap() throws Exception {
    ParsedSchema lists =
        protobuf(
            "syntax = \"proto3\"; import \"google/protobuf/struct.proto\"; message M { google.protobuf.Value v = 1; }",
            List.of());
    String nested = "[".repeat(40) + "]".repeat(40) + ",";
    assertThatThrownBy(() -> lists.bytesOf("{\"v\":[" + nested.repeat(5_000) + "[]]}"))
        .hasMessageContaining("memory");

    ParsedSchema forged =
        protobuf(
            "syntax = \"proto3\"; package google.protobuf; message Any { repeated Any x = 3; }",
            List.of());
    assertThat(forged.problemOf(ByteBuffer.wrap(new byte[] {0, 0x1a, 0})))
        .contains("defines google.protobuf.Any");
  }

  @Test
  void descriptorsAreWritten() throws Exception {
    ParsedSchema schema = protobuf(RIDE, UNIT);

    assertThat(protobuf(schema.text("serialized"), UNIT).canonicalText())
        .isEqualTo(schema.normalizedText());
    assertThat(schema.text("unknown")).isEqualTo(schema.canonicalText());
  }

  @Test
  void allPartsOfAFileSurvive() throws Exception {
    String text =
        """
        syntax = "proto2";
        package p;

        import "google/protobuf/descriptor.proto";

        message Meta {
          optional string doc = 1 [default = "a\\\\\\"b\\012"];
          repeated int32 n = 2;
          optional Top k = 3 [default = Y];
          optional bytes raw = 4 [default = "\\377\\001"];
          extensions 100 to max;
          extensions 20, 30 to 40;
        }
        message A {
          option deprecated = true;
          required string a = 1 [(meta) = { doc: "x\\"y", n: [1, 2], k: Y }, (tags) = "a", (tags) = "b"];
          optional float f = 2 [(meta).doc = "x", deprecated = true];

          oneof o {
            option (one) = 7;
            int32 b = 6;
          }
          extend Meta {
            optional int32 more = 100;
          }
        }
        enum Top {
          option allow_alias = true;
          Z = 0;
          Y = -1;
          X = -1 [deprecated = true];
        }
        extend google.protobuf.FieldOptions {
          optional Meta meta = 50001;
          repeated string tags = 50002;
        }
        extend google.protobuf.OneofOptions {
          optional int32 one = 50001;
        }
        service S {
          option deprecated = true;
          rpc Get (A) returns (stream A);
          rpc Put (stream A) returns (A) {
            option deprecated = true;
          }
        }
        """;
    ParsedSchema schema = protobuf(text, List.of());

    assertThat(schema.canonicalText()).isEqualTo(text);
    ParsedSchema descriptor = protobuf(schema.text("serialized"), List.of());
    assertThat(descriptor.canonicalText())
        .contains(
            "(p.meta) = { doc: \"x\\\"y\", n: [1, 2], k: Y }, (p.tags) = \"a\", (p.tags) = \"b\"",
            "optional .p.Top k = 3 [default = Y];",
            "rpc Put (stream .p.A) returns (.p.A) {");
    assertThat(descriptor.problemsReading(schema)).isEmpty();
    assertThat(schema.problemsReading(descriptor)).isEmpty();
  }

  @Test
  void normalizedTextIgnoresOrdersAndShortNames() throws Exception {
    String one =
        """
        syntax = "proto3"; package a.b; import "google/type/date.proto"; import "google/type/color.proto";
        option java_package = "x"; option java_multiple_files = true;
        message M { N n = 1; .a.b.M m = 2; google.type.Date d = 3; message N { M m = 1; b.M x = 2; } }\
        """;
    String other =
        """
        syntax = "proto3"; package a.b; import "google/type/color.proto"; import "google/type/date.proto";
        option java_multiple_files = true; option java_package = "x";
        message M { M m = 2; .google.type.Date d = 3; M.N n = 1; message N { a.b.M m = 1; M x = 2; } }\
        """;
    ParsedSchema schema = protobuf(one, List.of());

    assertThat(schema.normalizedText())
        .isEqualTo(protobuf(other, List.of()).normalizedText())
        .isEqualTo(protobuf(schema.normalizedText(), List.of()).normalizedText());
    assertThat(schema.canonicalText()).isNotEqualTo(protobuf(other, List.of()).canonicalText());
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      textBlock =
          """
          hello. | unexpected label: hello.
          message A { optional string a = 1 } | expected ';'
          message A { optional B b = 1; } | unable to resolve B for field b (schema.proto:1:13) in message A
          message A { optional int32 a = 1; optional int32 b = 1; } | multiple fields share tag 1
          message A {} message A {} | A (schema.proto:1:14) is already defined
          import "b.proto"; | b.proto is imported, but there is no reference with that name
          message A { optional group B = 1 {} } | 'group' is not supported
          AAAA | The schema is not valid Protobuf
          abc | The schema is not valid Protobuf
          """)
  void refusesWhatIsNoSchema(String text, String reason) {
    assertThatThrownBy(() -> protobuf(text, List.of()))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageStartingWith("The schema is not valid Protobuf: ")
        .hasMessageContaining(reason);
  }

  /** The linker would repeat it for each type that is defined twice. */
  @Test
  void aReferenceWithAHugeNameIsRefused() {
    assertThatThrownBy(() -> protobuf("", List.of(new ReferencedSchema("b".repeat(400_000), ""))))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining("name of a reference");
  }

  @Test
  void aReferenceThatIsNotValidIsNamed() {
    assertThatThrownBy(() -> protobuf("", List.of(new ReferencedSchema("b.proto", "hello"))))
        .isInstanceOf(InvalidSchemaException.class)
        .hasMessageStartingWith("The reference b.proto is not valid Protobuf: ");
  }

  private static ParsedSchema protobuf(String text, List<ReferencedSchema> references)
      throws InvalidSchemaException {
    return SchemaType.PROTOBUF.parse(text, references);
  }
}
