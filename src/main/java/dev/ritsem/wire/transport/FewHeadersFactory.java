package dev.ritsem.wire.transport;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/** A limit on the number of HTTP headers, because each takes a hundred bytes however short. */
public final class FewHeadersFactory implements HttpHeadersFactory {
  private static final int HEADERS_MAX = 200;

  @Override
  public HttpHeaders newHeaders() {
    return new DefaultHttpHeaders() {
      @Override
      public HttpHeaders add(CharSequence name, Object value) {
        if (size() >= HEADERS_MAX) {
          throw new TooLongHttpHeaderException("too many headers");
        }
        return super.add(name, value);
      }
    };
  }

  @Override
  public HttpHeaders newEmptyHeaders() {
    return newHeaders();
  }
}
