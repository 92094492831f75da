package dev.ritsem.broker.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What the client of a request has shown of itself.
 *
 * @param authorization the header
 * @param cookie of a session
 * @param page whether a browser has sent the request
 * @param tls null if the connection is not encrypted
 */
record HttpCredentials(
    InetAddress address,
    @Nullable String authorization,
    @Nullable String cookie,
    boolean page,
    @Nullable SSLSession tls) {
  static HttpCredentials of(Channel channel, HttpRequest request) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    return new HttpCredentials(
        ((InetSocketAddress) channel.remoteAddress()).getAddress(),
        request.headers().get(HttpHeaderNames.AUTHORIZATION),
        SessionCookie.of(request),
        request.headers().contains("Sec-Fetch-Mode"),
        tls == null ? null : tls.engine().getSession());
  }

  boolean isAnonymous() {
    return authorization == null && cookie == null;
  }
}
