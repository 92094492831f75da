package dev.ritsem.wire.transport;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.ResponseDecoder;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a listener demands TLS or a login that the client does not have. Such a
 * listener just closes the connection, and clients would retry until their timeout.
 */
public final class ListenerProbe {
  private static final int RESPONSE_MS_MAX = 1_000;

  private static final short HANDSHAKE_VERSION = 1;
  private static final int RESPONSE_BYTES_MAX = 10_000;

  /** The beginning of an HTTP server's response, read as a length. */
  private static final int HTTP = 0x48_54_54_50;

  // The first bytes of TLS records.
  private static final int TLS_ALERT = 0x15;
  private static final int TLS_HANDSHAKE = 0x16;

  private final InetSocketAddress server;
  private final SecurityProtocol client;

  /**
   * @param client the protocol that the client is going to use
   */
  public ListenerProbe(InetSocketAddress server, SecurityProtocol client) {
    this.server = server;
    this.client = client;
  }

  /**
   * What the listener demands and the client lacks; null if nothing.
   *
   * @param connected to the server; nothing else can be sent there afterwards
   * @throws SocketTimeoutException if the server does not respond: it is starting, or stands still
   * @throws ProtocolException if it is no listener
   */
  public @Nullable String missing(Socket connected) throws IOException {
    connected.setSoTimeout(RESPONSE_MS_MAX);
    boolean usesTls = client == SecurityProtocol.SSL || client == SecurityProtocol.SASL_SSL;
    try {
      if (usesTls) {
        awaitClose(connected);
        return null;
      }
      boolean login = demandsLogin(connected);
      return login && client == SecurityProtocol.PLAINTEXT ? "authentication" : null;
    } catch (EOFException | SocketException e) {
      return !usesTls && speaksTls() ? "TLS" : null;
    }
  }

  /**
   * Closes this side of a connection, and waits for the other side to close its own. Any server
   * that runs does so, with and without TLS; the operating system alone only accepts connections.
   */
  public static void awaitClose(Socket connected) throws IOException {
    connected.shutdownOutput();
    // Mostly the end; with TLS perhaps an alert before it.
    var _ = connected.getInputStream().read();
  }

  /** Only listeners with SASL have mechanisms, so only they refuse one without a name. */
  private static boolean demandsLogin(Socket connected) throws IOException {
    ByteBuffer request =
        RequestEncoder.encode(
            ApiKeys.SASL_HANDSHAKE,
            HANDSHAKE_VERSION,
            0,
            "ritsem",
            new SaslHandshakeRequestData().setMechanism(""));
    byte[] bytes = new byte[request.remaining()];
    request.get(bytes);
    connected.getOutputStream().write(bytes);
    DataInputStream in = new DataInputStream(connected.getInputStream());
    int length = in.readInt();
    if (length == HTTP) {
      throw new ProtocolException("it speaks HTTP; use the port of a Kafka listener");
    }
    if (length < 0 || length > RESPONSE_BYTES_MAX) {
      throw new EOFException("no Kafka protocol response");
    }
    SaslHandshakeResponseData response =
        (SaslHandshakeResponseData)
            ResponseDecoder.decode(
                    ApiKeys.SASL_HANDSHAKE,
                    HANDSHAKE_VERSION,
                    ByteBuffer.wrap(in.readNBytes(length)))
                .body();
    return response.errorCode() == ErrorCode.UNSUPPORTED_SASL_MECHANISM.code();
  }

  /** Whether the server responds to the beginning of a TLS handshake. */
  private boolean speaksTls() throws IOException {
    try (Socket socket = new Socket()) {
      SSLEngine engine =
          SSLContext.getDefault().createSSLEngine(server.getHostString(), server.getPort());
      engine.setUseClientMode(true);
      ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), hello);
      socket.connect(server, RESPONSE_MS_MAX);
      socket.setSoTimeout(RESPONSE_MS_MAX);
      socket.getOutputStream().write(hello.array(), 0, hello.position());
      int first = socket.getInputStream().read();
      return first == TLS_HANDSHAKE || first == TLS_ALERT;
    } catch (SocketTimeoutException | SocketException e) {
      return false;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("TLS is not available", e);
    }
  }
}
