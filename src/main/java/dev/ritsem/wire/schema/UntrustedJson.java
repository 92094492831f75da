package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.databind.json.JsonMapper;

/**
 * Jackson for what clients send. Its usual factories remember thousands of member names for good,
 * each of up to 50,000 characters.
 */
public final class UntrustedJson {
  private UntrustedJson() {}

  public static JsonFactoryBuilder factory() {
    return new JsonFactoryBuilder()
        .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES);
  }

  public static JsonMapper.Builder mapper() {
    return JsonMapper.builder(factory().build());
  }
}
