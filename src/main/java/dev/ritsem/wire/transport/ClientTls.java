package dev.ritsem.wire.transport;

import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.util.concurrent.ImmediateExecutor;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** TLS to a broker whose certificate must match its address. */
record ClientTls(Engines engines) implements ConnectionSecurity {
  /** How a certificate's names are compared with the host's: RFC 2818. */
  private static final String ENDPOINT_IDENTIFICATION = "HTTPS";

  static ClientTls of(SSLContext context) {
    return new ClientTls((host, port) -> {
      SSLEngine engine = context.createSSLEngine(host, port);
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm(ENDPOINT_IDENTIFICATION);
      engine.setSSLParameters(parameters);
      return engine;
    });
  }

  /** Whether a TLS handshake failed because of what one side has shown, and not on the way. */
  static boolean isRejection(@Nullable Throwable cause) {
    return cause instanceof SSLHandshakeException || cause instanceof NotSslRecordException;
  }

  @Override
  public ChannelHandler encryption(BrokerAddress broker) {
    return new CompactingSslHandler(
        engines.newEngine(broker.host(), broker.port()), ImmediateExecutor.INSTANCE, more -> {});
  }
}
