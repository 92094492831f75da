package dev.ritsem.wire.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import com.fasterxml.jackson.core.sym.ByteQuadsCanonicalizer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.ritsem.base.limit.OperationLimit;
import java.io.IOException;
import java.io.InputStream;

/**
 * Jackson for what clients send. Its usual factories remember thousands of member names for good,
 * each of up to 50,000 characters.
 */
public final class UntrustedJson {
  /**
   * Of a record's value that is read as a tree. Each takes up to 100 bytes, and several threads do
   * it at once.
   */
  public static final long VALUE_TOKENS_MAX =
      Math.min(1_000_000, OperationLimit.PARSED_VALUE.bytes() / ValueMemory.TOKEN_BYTES);

  private UntrustedJson() {}

  public static JsonFactoryBuilder factory() {
    return new JsonFactoryBuilder() {
      @Override
      public JsonFactory build() {
        return new Forgetful(this);
      }
    }.disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
        .disable(JsonFactory.Feature.INTERN_FIELD_NAMES);
  }

  /**
   * Without a table of names, Jackson would replace bytes that are not UTF-8 instead of rejecting
   * them. So each parser of bytes has a table of its own.
   */
  private static final class Forgetful extends JsonFactory {
    private static final long serialVersionUID = 1L;

    Forgetful(JsonFactoryBuilder settings) {
      super(settings);
    }

    @Override
    protected JsonParser _createParser(byte[] bytes, int start, int length, IOContext context)
        throws IOException {
      return NameTableLimit.parser(
          context,
          limited -> parserOf(new ByteSourceJsonBootstrapper(limited, bytes, start, length)));
    }

    @Override
    protected JsonParser _createParser(InputStream bytes, IOContext context) throws IOException {
      return NameTableLimit.parser(
          context, limited -> parserOf(new ByteSourceJsonBootstrapper(limited, bytes)));
    }

    private JsonParser parserOf(ByteSourceJsonBootstrapper source) throws IOException {
      return source.constructParser(
          _parserFeatures,
          _objectCodec,
          ByteQuadsCanonicalizer.createRoot(),
          _rootCharSymbols,
          _factoryFeatures | JsonFactory.Feature.CANONICALIZE_FIELD_NAMES.getMask());
    }
  }

  public static JsonMapper.Builder mapper() {
    return JsonMapper.builder(factory().build());
  }

  /** Reads trees of up to {@link #VALUE_TOKENS_MAX} tokens. */
  public static JsonMapper.Builder valueMapper() {
    return JsonMapper.builder(
        factory()
            .streamReadConstraints(
                StreamReadConstraints.builder().maxTokenCount(VALUE_TOKENS_MAX).build())
            .build());
  }
}
