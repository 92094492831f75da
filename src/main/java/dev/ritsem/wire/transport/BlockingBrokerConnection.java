package dev.ritsem.wire.transport;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.time.Clock;
import dev.ritsem.wire.protocol.MalformedRequestException;
import dev.ritsem.wire.protocol.RequestEncoder;
import dev.ritsem.wire.protocol.ResponseDecoder;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * A blocking socket to one broker: connects with the first request, and again with the first after
 * a failure. The calling thread waits for each response.
 */
public final class BlockingBrokerConnection {
  private final BrokerAddress address;
  private final Limits limits;
  private final Clock clock;
  private int nextCorrelationId;

  /** Null while there is no connection on which versions are agreed. */
  private @Nullable AgreedVersions versions;

  private volatile Socket socket = new Socket();
  private volatile boolean closed;

  /**
   * What bounds a request.
   *
   * @param clientId goes with every request
   * @param requestTimeoutMs longest wait for one response
   * @param connectTimeoutMs longest time to set up a connection
   * @param maxFrameBytes longest response that is read
   */
  public record Limits(
      String clientId, int requestTimeoutMs, int connectTimeoutMs, int maxFrameBytes) {}

  public BlockingBrokerConnection(BrokerAddress address, Limits limits, Clock clock) {
    this.address = address;
    this.limits = limits;
    this.clock = clock;
  }

  /**
   * Sends a request and waits for its response.
   *
   * @throws org.apache.kafka.common.errors.RetriableException if there is none
   */
  public synchronized ApiMessage exchange(ApiKeys api, ApiMessage request, short highestVersion) {
    AgreedVersions agreed = versions == null ? connect() : versions;
    versions = agreed;
    short version = agreed.best(api, highestVersion);
    try {
      return roundTrip(api, version, request);
    } catch (IOException | MalformedRequestException e) {
      disconnect();
      throw new DisconnectException(
          "The connection to %s was lost: %s".formatted(address, reason(e)));
    }
  }

  private AgreedVersions connect() {
    try {
      open();
      ApiVersionsResponseData offered = offered(ApiKeys.API_VERSIONS.latestVersion(false));
      if (offered.errorCode() == ErrorCode.UNSUPPORTED_VERSION.code()) {
        // An older broker; it names the versions that it serves, or serves the first.
        var own = offered.apiKeys().find(ApiKeys.API_VERSIONS.id);
        offered = offered(own == null ? 0 : own.maxVersion());
      }
      return new AgreedVersions(offered);
    } catch (IOException | MalformedRequestException e) {
      disconnect();
      throw new NetworkException("no connection to %s: %s".formatted(address, reason(e)));
    }
  }

  private ApiVersionsResponseData offered(short version) throws IOException {
    ApiVersionsRequestData request =
        new ApiVersionsRequestData()
            .setClientSoftwareName(ClientSoftware.NAME)
            .setClientSoftwareVersion(ClientSoftware.VERSION);
    return (ApiVersionsResponseData) roundTrip(ApiKeys.API_VERSIONS, version, request);
  }

  /** Tries all addresses of the host name. */
  private void open() throws IOException {
    IOException last = new UnknownHostException(address.host());
    for (InetAddress candidate : InetAddress.getAllByName(address.host())) {
      Socket fresh = new Socket();
      socket = fresh;
      if (closed) {
        break;
      }
      try {
        fresh.setTcpNoDelay(true);
        fresh.connect(new InetSocketAddress(candidate, address.port()), limits.connectTimeoutMs());
        return;
      } catch (IOException e) {
        last = e;
        fresh.close();
      }
    }
    throw last;
  }

  private ApiMessage roundTrip(ApiKeys api, short version, ApiMessage request) throws IOException {
    long waitMs = (long) limits.requestTimeoutMs() + PendingCall.waitMs(request);
    long deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMs);
    int correlationId = nextCorrelationId++;
    ByteBuffer frame =
        RequestEncoder.encode(api, version, correlationId, limits.clientId(), request);
    Channels.newChannel(socket.getOutputStream()).write(frame);
    if (!PendingCall.expectsAnswer(request)) {
      return new ProduceResponseData();
    }
    int size = read(Integer.BYTES, deadline).getInt();
    if (size == FrameAssembler.HTTP) {
      throw new IOException(FrameAssembler.NOT_KAFKA);
    }
    if (size < Integer.BYTES || size > limits.maxFrameBytes()) {
      throw new IOException("invalid response size of " + size + " bytes from the broker");
    }
    ResponseDecoder.Decoded response = ResponseDecoder.decode(api, version, read(size, deadline));
    if (response.correlationId() != correlationId) {
      throw new IOException("the broker's response does not match the request");
    }
    return response.body();
  }

  private ByteBuffer read(int size, long deadline) throws IOException {
    InputStream input = socket.getInputStream();
    byte[] bytes = new byte[size];
    int filled = 0;
    while (filled < size) {
      long leftMs = TimeUnit.NANOSECONDS.toMillis(deadline - clock.nanoTime());
      if (leftMs <= 0) {
        throw new SocketTimeoutException();
      }
      socket.setSoTimeout((int) Math.min(leftMs, Integer.MAX_VALUE));
      int count = input.read(bytes, filled, size - filled);
      if (count < 0) {
        throw new EOFException("the broker closed the connection");
      }
      filled += count;
    }
    return ByteBuffer.wrap(bytes);
  }

  private String reason(Exception failure) {
    return failure instanceof SocketTimeoutException
        ? "no response within %s ms".formatted(limits.requestTimeoutMs())
        : String.valueOf(failure.getMessage());
  }

  private void disconnect() {
    versions = null;
    closeSocket();
  }

  /** Ends the connection, also under a thread that waits for a response. */
  public void close() {
    closed = true;
    closeSocket();
  }

  private void closeSocket() {
    try {
      socket.close();
    } catch (IOException e) {
      // Nothing is lost with it.
    }
  }
}
