package dev.ritsem.client.serde;

import java.time.Instant;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.specific.SpecificData;
import org.apache.avro.specific.SpecificRecordBase;

/** The essentials of a class from Avro's compiler, with a logical type. */
@SuppressWarnings("serial")
public final class GeneratedTrip extends SpecificRecordBase {
  public static final Schema SCHEMA$ =
      new Schema.Parser()
          .parse(
              """
              {"type": "record", "name": "dev.ritsem.client.serde.GeneratedTrip", "fields": [
                {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}}]}\
              """);
  private static final SpecificData MODEL$ = new SpecificData();

  static {
    MODEL$.addLogicalTypeConversion(new TimeConversions.TimestampMillisConversion());
  }

  private Instant at = Instant.EPOCH;

  @Override
  public SpecificData getSpecificData() {
    return MODEL$;
  }

  @Override
  public org.apache.avro.Conversion<?> getConversion(int field) {
    return MODEL$.getConversionByClass(Instant.class);
  }

  @Override
  public Schema getSchema() {
    return SCHEMA$;
  }

  @Override
  public Object get(int field) {
    return at;
  }

  @Override
  public void put(int field, Object value) {
    at = (Instant) value;
  }
}
