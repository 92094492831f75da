package dev.ritsem.wire.schema;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.squareup.wire.schema.CoreLoader;
import com.squareup.wire.schema.ErrorCollector;
import com.squareup.wire.schema.Loader;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Files that schemas may import without a reference to them, as with Confluent's registry. Those of
 * {@code google/protobuf} come with protobuf-java.
 */
final class KnownProtoFiles implements Loader {
  private static final String GOOGLE_TYPE = "google/type/";

  /** Wire's linker loads this file by itself. */
  private static final String WIRE_OPTIONS = "wire/extensions.proto";

  private static final Map<String, String> CONFLUENT =
      Map.of(
          "confluent/meta.proto",
          """
          syntax = "proto3";
          package confluent;
          import "google/protobuf/descriptor.proto";
          message Meta {
            string doc = 1;
            map<string, string> params = 2;
            repeated string tags = 3;
          }
          extend google.protobuf.FileOptions { Meta file_meta = 1088; }
          extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
          extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
          extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
          extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
          """,
          "confluent/type/decimal.proto",
          """
          syntax = "proto3";
          package confluent.type;
          message Decimal {
            bytes value = 1;
            uint32 precision = 2;
            int32 scale = 3;
          }
          """);

  /** By file: one type per line, or more. */
  private static final Map<String, String> GOOGLE_TYPES =
      """
      calendar_period: enum CalendarPeriod { CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2; \
      FORTNIGHT = 3; MONTH = 4; QUARTER = 5; HALF = 6; YEAR = 7; }
      color: message Color { float red = 1; float green = 2; float blue = 3; \
      google.protobuf.FloatValue alpha = 4; }
      date: message Date { int32 year = 1; int32 month = 2; int32 day = 3; }
      datetime: message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; \
      int32 hours = 4; int32 minutes = 5; int32 seconds = 6; int32 nanos = 7; \
      oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } } \
      message TimeZone { string id = 1; string version = 2; }
      dayofweek: enum DayOfWeek { DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; \
      WEDNESDAY = 3; THURSDAY = 4; FRIDAY = 5; SATURDAY = 6; SUNDAY = 7; }
      decimal: message Decimal { string value = 1; }
      expr: message Expr { string expression = 1; string title = 2; string description = 3; \
      string location = 4; }
      fraction: message Fraction { int64 numerator = 1; int64 denominator = 2; }
      interval: message Interval { google.protobuf.Timestamp start_time = 1; \
      google.protobuf.Timestamp end_time = 2; }
      latlng: message LatLng { double latitude = 1; double longitude = 2; }
      localized_text: message LocalizedText { string text = 1; string language_code = 2; }
      money: message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }
      month: enum Month { MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; \
      APRIL = 4; MAY = 5; JUNE = 6; JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; \
      NOVEMBER = 11; DECEMBER = 12; }
      phone_number: message PhoneNumber { \
      message ShortCode { string region_code = 1; string number = 2; } \
      oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }
      postal_address: message PostalAddress { int32 revision = 1; string region_code = 2; \
      string language_code = 3; string postal_code = 4; string sorting_code = 5; \
      string administrative_area = 6; string locality = 7; string sublocality = 8; \
      repeated string address_lines = 9; repeated string recipients = 10; \
      string organization = 11; }
      quaternion: message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }
      timeofday: message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; \
      int32 nanos = 4; }
      """
          .lines()
          .map(line -> line.split(": ", 2))
          .collect(
              Collectors.toMap(
                  file -> GOOGLE_TYPE + file[0] + ".proto",
                  file ->
                      """
                      syntax = "proto3";
                      package google.type;
                      import "google/protobuf/duration.proto";
                      import "google/protobuf/timestamp.proto";
                      import "google/protobuf/wrappers.proto";
                      """
                          + file[1]));

  /** The files of {@code google/protobuf}, by their paths. */
  static final Map<String, FileDescriptor> STANDARD =
      Stream.of(
              AnyProto.getDescriptor(),
              ApiProto.getDescriptor(),
              DescriptorProtos.getDescriptor(),
              DurationProto.getDescriptor(),
              EmptyProto.getDescriptor(),
              FieldMaskProto.getDescriptor(),
              SourceContextProto.getDescriptor(),
              StructProto.getDescriptor(),
              TimestampProto.getDescriptor(),
              TypeProto.getDescriptor(),
              WrappersProto.getDescriptor())
          .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

  private static final Map<String, ProtoFileElement> PARSED = new ConcurrentHashMap<>();

  /**
   * A file that needs no reference.
   *
   * @throws IllegalStateException if there is none with this path
   */
  static ProtoFileElement element(String path) {
    return PARSED.computeIfAbsent(
        path, first -> ProtoParser.Companion.parse(Location.get(path), text(path)));
  }

  private static String text(String path) {
    String text = CONFLUENT.getOrDefault(path, GOOGLE_TYPES.get(path));
    if (text != null) {
      return text;
    }
    if (!STANDARD.containsKey(path)) {
      throw new IllegalStateException(
          path + " is imported, but there is no reference with that name");
    }
    try (InputStream source = DescriptorProtos.class.getResourceAsStream("/" + path)) {
      return new String(
          Objects.requireNonNull(source, path).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read " + path + " from protobuf-java", e);
    }
  }

  @Override
  public ProtoFile load(String path) {
    return path.equals(WIRE_OPTIONS)
        ? CoreLoader.INSTANCE.load(path)
        : ProtoFile.Companion.get(element(path));
  }

  @Override
  public Loader withErrors(ErrorCollector errors) {
    return this;
  }
}
