package dev.ritsem.service.rest.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.UTF8StreamJsonParser;
import com.fasterxml.jackson.core.sym.ByteQuadsCanonicalizer;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.wire.schema.NameTableLimit;
import dev.ritsem.wire.schema.SchemaType;
import dev.ritsem.wire.schema.UntrustedJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * Reads the JSON in the body of a request, and gives values as the bytes that they have there. So
 * the body must be UTF-8, and stay as it is.
 *
 * <p>Parsing is not charged to the memory budget, and Jackson takes up to eight bytes for each
 * character of a string. So keys and values never become strings, and other strings are limited.
 */
public final class BodyParser extends UTF8StreamJsonParser {
  /** The longest string that a body needs is a schema. */
  private static final int STRING_CHARACTERS_MAX = SchemaType.LENGTH_MAX;

  private static final int TOO_LONG = 413;

  private static final Factory FACTORY = new Factory();

  private static final class Factory extends JsonFactory {
    private static final long serialVersionUID = 1L;

    Factory() {
      super(
          UntrustedJson.factory()
              .enable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
              .streamReadConstraints(
                  StreamReadConstraints.builder().maxStringLength(STRING_CHARACTERS_MAX).build()));
    }

    @Override
    protected JsonParser _createParser(byte[] body, int start, int length, IOContext context)
        throws IOException {
      return NameTableLimit.parser(
          context,
          limited ->
              new BodyParser(
                  limited,
                  _parserFeatures,
                  // This parser needs a table of names. It gets its own, which ends with it.
                  ByteQuadsCanonicalizer.createRoot().makeChild(_factoryFeatures),
                  body,
                  start,
                  start + length));
    }
  }

  private BodyParser(
      IOContext context,
      int features,
      ByteQuadsCanonicalizer names,
      byte[] body,
      int start,
      int end) {
    super(context, features, null, null, names, body, start, end, 0, false);
  }

  /** Reads a body with a parser. */
  @FunctionalInterface
  public interface Reading<T> {
    T read(BodyParser json) throws IOException;
  }

  /**
   * Reads a body.
   *
   * @throws HttpException if it is no JSON; says where
   */
  public static <T> T read(byte[] body, Reading<T> reading) {
    return read(ByteBuffer.wrap(body), reading);
  }

  /** Reads a part of a body. */
  static <T> T read(ByteBuffer part, Reading<T> reading) {
    try (JsonParser json =
        FACTORY.createParser(
            part.array(), part.arrayOffset() + part.position(), part.remaining())) {
      return reading.read((BodyParser) json);
    } catch (JsonProcessingException e) {
      throw HttpException.badRequest(
          "invalid request body: %s, at byte %s"
              .formatted(
                  e.getOriginalMessage(),
                  e.getLocation() == null ? 0 : e.getLocation().getByteOffset()));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read from memory", e);
    }
  }

  /**
   * @throws HttpException if the string is too long
   */
  @Override
  public String getText() throws IOException {
    try {
      return super.getText();
    } catch (StreamConstraintsException e) {
      throw new HttpException(
          TOO_LONG,
          String.format(
              Locale.ROOT,
              "the string at byte %d must not exceed %,d characters; only the key and the value of a record may be longer",
              currentTokenLocation().getByteOffset(),
              STRING_CHARACTERS_MAX));
    }
  }

  /** The string at which this stands, as UTF-8. It may be a part of the body. */
  ByteBuffer utf8() throws IOException {
    return JsonString.textOf(value());
  }

  /**
   * The bytes of the value at which this stands. Goes on to the end of the value.
   *
   * @throws HttpException if they are not UTF-8, of which the parser accepts more than others do
   */
  ByteBuffer value() throws IOException {
    int start = (int) (_tokenInputTotal - _currInputProcessed) - 1;
    boolean isString = hasToken(JsonToken.VALUE_STRING);
    boolean hasText = isString || _currToken.isStructStart();
    int end = hasText ? JsonValues.end(_inputBuffer, start) : -1;
    if (end < 0) {
      skipChildren();
      if (_tokenIncomplete) {
        _skipString();
      }
      if (hasText && !JsonValues.isUtf8(_inputBuffer, start, _inputPtr)) {
        throw HttpException.badRequest("the key or value at byte %s is not UTF-8".formatted(start));
      }
    } else {
      _inputPtr = end;
      if (isString) {
        _tokenIncomplete = false;
      } else {
        _currToken = hasToken(JsonToken.START_OBJECT) ? JsonToken.END_OBJECT : JsonToken.END_ARRAY;
        _parsingContext = _parsingContext.getParent();
      }
    }
    return ByteBuffer.wrap(_inputBuffer, start, _inputPtr - start);
  }
}
