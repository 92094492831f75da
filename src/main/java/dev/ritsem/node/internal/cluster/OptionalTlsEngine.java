package dev.ritsem.node.internal.cluster;

import dev.ritsem.broker.server.RelayHeader;
import dev.ritsem.wire.transport.ShortRecordLimit;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A TLS engine that also accepts plaintext. While a cluster changes to TLS, its nodes need both on
 * one port, and Akka's remoting has only one kind of transport at a time.
 */
final class OptionalTlsEngine extends SSLEngine {
  /** The first byte of a connection with TLS. Akka's remoting begins with a letter. */
  private static final byte TLS_HANDSHAKE = 22;

  private enum Mode {
    /** The client has not sent anything. */
    UNDECIDED,
    TLS,
    /** Without TLS, before the handshake that Akka waits for. */
    OPENING,
    PLAINTEXT
  }

  /** Limits what the other side can cost. Called by the connection's actor. */
  interface Limits {
    Limits NONE = new Limits() {};

    /** TLS has taken so many more bytes from the other side. */
    default void received(int bytes) {}

    /** Returns when this task of the handshake has run. */
    default void run(String address, Runnable task) {
      task.run();
    }
  }

  private final SSLEngine tls;

  /** Observes the failures that are thrown to Akka. */
  private final Consumer<SSLException> onFailure;

  private final Limits limits;

  /** Of a client with TLS; null until its first bytes, and empty if it was not relayed. */
  private @Nullable String address;

  /** Also read by the thread that closes unfinished handshakes. */
  private volatile Mode mode;

  private final ShortRecordLimit shortRecords = new ShortRecordLimit();

  /** Only a side with a certificate gets as far as sending data. */
  private boolean hasReceivedData;

  private boolean inboundDone;
  private boolean outboundDone;

  private OptionalTlsEngine(
      SSLEngine tls, Mode mode, Consumer<SSLException> onFailure, Limits limits) {
    this.limits = limits;
    this.tls = tls;
    this.onFailure = onFailure;
    this.mode = mode;
  }

  /** For a connection to a node that may not have TLS yet. */
  static SSLEngine withoutTls(SSLEngine client) {
    return new OptionalTlsEngine(client, Mode.OPENING, failure -> {}, Limits.NONE);
  }

  /** For a connection to a node with TLS. Akka retries it without telling us why it failed. */
  static SSLEngine withTls(SSLEngine client, Consumer<SSLException> onFailure) {
    return new OptionalTlsEngine(client, Mode.TLS, onFailure, Limits.NONE);
  }

  /**
   * For an accepted connection.
   *
   * @param acceptsPlaintext whether its first byte decides
   */
  static SSLEngine accepting(SSLEngine server, boolean acceptsPlaintext, Limits limits) {
    return new OptionalTlsEngine(
        server, acceptsPlaintext ? Mode.UNDECIDED : Mode.TLS, failure -> {}, limits);
  }

  private boolean isPlaintext() {
    return mode == Mode.OPENING || mode == Mode.PLAINTEXT;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to)
      throws SSLException {
    if (!isPlaintext()) {
      try {
        return tls.wrap(from, offset, length, to);
      } catch (SSLException e) {
        onFailure.accept(e);
        throw e;
      }
    }
    if (mode == Mode.OPENING) {
      return open();
    }
    if (outboundDone) {
      return new SSLEngineResult(Status.CLOSED, getHandshakeStatus(), 0, 0);
    }
    int copied = 0;
    for (int i = offset; i < offset + length; i++) {
      copied += copy(from[i], to);
    }
    return new SSLEngineResult(Status.OK, getHandshakeStatus(), copied, copied);
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length)
      throws SSLException {
    if (mode == Mode.UNDECIDED && from.hasRemaining()) {
      mode = from.get(from.position()) == TLS_HANDSHAKE ? Mode.TLS : Mode.OPENING;
    }
    if (!isPlaintext()) {
      try {
        SSLEngineResult result = decrypt(from, to, offset, length);
        limits.received(result.bytesConsumed());
        return result;
      } catch (SSLException e) {
        onFailure.accept(e);
        throw e;
      }
    }
    if (mode == Mode.OPENING) {
      return open();
    }
    if (inboundDone) {
      return new SSLEngineResult(Status.CLOSED, getHandshakeStatus(), 0, 0);
    }
    int copied = 0;
    for (int i = offset; i < offset + length; i++) {
      copied += copy(from, to[i]);
    }
    Status status =
        copied > 0
            ? Status.OK
            : from.hasRemaining() ? Status.BUFFER_OVERFLOW : Status.BUFFER_UNDERFLOW;
    return new SSLEngineResult(status, getHandshakeStatus(), copied, copied);
  }

  /** Takes one record at most. */
  private SSLEngineResult decrypt(ByteBuffer from, ByteBuffer[] to, int offset, int length)
      throws SSLException {
    if (hasReceivedData || tls.getUseClientMode()) {
      return tls.unwrap(from, to, offset, length);
    }
    if (shortRecords.isReached()) {
      throw new SSLException(ShortRecordLimit.REASON);
    }
    if (address == null) {
      if (from.remaining() < RelayHeader.BYTES) {
        return new SSLEngineResult(Status.BUFFER_UNDERFLOW, getHandshakeStatus(), 0, 0);
      }
      address = RelayHeader.read(from).orElse("");
    }
    SSLEngineResult result = tls.unwrap(from, to, offset, length);
    shortRecords.count(result.bytesConsumed());
    hasReceivedData = result.bytesProduced() > 0;
    return result;
  }

  private SSLEngineResult open() {
    mode = Mode.PLAINTEXT;
    return new SSLEngineResult(Status.OK, HandshakeStatus.FINISHED, 0, 0);
  }

  private static int copy(ByteBuffer from, ByteBuffer to) {
    int length = Math.min(from.remaining(), to.remaining());
    to.put(from.slice(from.position(), length));
    from.position(from.position() + length);
    return length;
  }

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return switch (mode) {
      case UNDECIDED, TLS -> tls.getHandshakeStatus();
      case OPENING -> HandshakeStatus.NEED_WRAP;
      case PLAINTEXT -> HandshakeStatus.NOT_HANDSHAKING;
    };
  }

  @Override
  public void beginHandshake() throws SSLException {
    if (!isPlaintext()) {
      tls.beginHandshake();
    }
  }

  @Override
  public @Nullable Runnable getDelegatedTask() {
    Runnable task = isPlaintext() ? null : tls.getDelegatedTask();
    return task == null ? null : () -> limits.run(Objects.toString(address, ""), task);
  }

  @Override
  public void closeInbound() throws SSLException {
    if (isPlaintext()) {
      inboundDone = true;
      outboundDone = true;
    } else {
      tls.closeInbound();
    }
  }

  @Override
  public boolean isInboundDone() {
    return isPlaintext() ? inboundDone : tls.isInboundDone();
  }

  @Override
  public void closeOutbound() {
    if (isPlaintext()) {
      outboundDone = true;
    } else {
      tls.closeOutbound();
    }
  }

  @Override
  public boolean isOutboundDone() {
    return isPlaintext() ? outboundDone : tls.isOutboundDone();
  }

  // Without TLS this is the engine's empty session.
  @Override
  public SSLSession getSession() {
    return tls.getSession();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }

  @Override
  public String[] getEnabledCipherSuites() {
    return tls.getEnabledCipherSuites();
  }

  @Override
  public void setEnabledCipherSuites(String[] suites) {
    tls.setEnabledCipherSuites(suites);
  }

  @Override
  public String[] getSupportedProtocols() {
    return tls.getSupportedProtocols();
  }

  @Override
  public String[] getEnabledProtocols() {
    return tls.getEnabledProtocols();
  }

  @Override
  public void setEnabledProtocols(String[] protocols) {
    tls.setEnabledProtocols(protocols);
  }

  @Override
  public SSLParameters getSSLParameters() {
    return tls.getSSLParameters();
  }

  @Override
  public void setSSLParameters(SSLParameters parameters) {
    tls.setSSLParameters(parameters);
  }

  @Override
  public void setUseClientMode(boolean client) {
    tls.setUseClientMode(client);
  }

  @Override
  public boolean getUseClientMode() {
    return tls.getUseClientMode();
  }

  @Override
  public void setNeedClientAuth(boolean need) {
    tls.setNeedClientAuth(need);
  }

  @Override
  public boolean getNeedClientAuth() {
    return tls.getNeedClientAuth();
  }

  @Override
  public void setWantClientAuth(boolean want) {
    tls.setWantClientAuth(want);
  }

  @Override
  public boolean getWantClientAuth() {
    return tls.getWantClientAuth();
  }

  @Override
  public void setEnableSessionCreation(boolean enable) {
    tls.setEnableSessionCreation(enable);
  }

  @Override
  public boolean getEnableSessionCreation() {
    return tls.getEnableSessionCreation();
  }
}
