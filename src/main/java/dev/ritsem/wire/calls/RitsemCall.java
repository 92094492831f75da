package dev.ritsem.wire.calls;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.EnvelopeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * A call of Ritsem's own API. It travels as the opaque bytes of Kafka's Envelope request, which
 * Kafka's brokers do not serve to clients, so it uses the client's connection and credentials.
 *
 * <p>A request is the line {@code RITSEM <name> <version>}, then JSON in UTF-8. A response is JSON,
 * or an error code with a message. Both sides ignore fields that they do not know, so only an
 * incompatible change needs a new version.
 *
 * @param permission the operation that the caller needs an ACL for: on the topics if the call is
 *     about single topics, and otherwise on the cluster
 * @param requestBytesMax the limit of a request, whose JSON is read in one step
 */
public record RitsemCall<Q, R>(
    String name,
    int version,
    AclOperation permission,
    Class<Q> requestType,
    Class<R> responseType,
    int requestBytesMax) {
  static final int REQUEST_BYTES_MAX = 64 * 1024;

  private static final int HEADER_BYTES_MAX = 200;

  /** No API of Kafka has a key that begins with these bytes. */
  private static final String MAGIC = "RITSEM ";

  /** A call with small requests. */
  public RitsemCall(
      String name,
      int version,
      AclOperation permission,
      Class<Q> requestType,
      Class<R> responseType) {
    this(name, version, permission, requestType, responseType, REQUEST_BYTES_MAX);
  }

  /** A request whose call has not been looked up yet. */
  public record Received(String header, ByteBuffer json) {
    /** The same without its {@linkplain #attachment attachment}. */
    public Received withoutAttachment() {
      return new Received(header, json.slice(json.position(), endOfJson() - json.position()));
    }

    /** The bytes after a line of JSON. */
    public ByteBuffer attachment() {
      return json.duplicate().position(Math.min(json.limit(), endOfJson() + 1)).slice();
    }

    private int endOfJson() {
      int end = json.position();
      while (end < json.limit() && json.get(end) != '\n') {
        end++;
      }
      return end;
    }
  }

  /** The first line of a request. */
  public String header() {
    return MAGIC + name + " " + version;
  }

  /** Encodes a request, at the caller. */
  public EnvelopeRequestData request(Q request) {
    return new EnvelopeRequestData()
        .setRequestData(WireJson.encode(header() + "\n", request))
        .setRequestPrincipal(null)
        .setClientHostAddress(new byte[0]);
  }

  /** The same with an attachment, which follows the JSON after a line break. */
  public EnvelopeRequestData request(Q request, List<ByteBuffer> attachment) {
    EnvelopeRequestData envelope = request(request);
    int attachedBytes = attachment.stream().mapToInt(ByteBuffer::remaining).sum();
    ByteBuffer all = ByteBuffer.allocate(envelope.requestData().remaining() + 1 + attachedBytes);
    all.put(envelope.requestData()).put((byte) '\n');
    attachment.forEach(part -> all.put(part.duplicate()));
    return envelope.setRequestData(all.flip());
  }

  /**
   * Decodes a response, at the caller.
   *
   * @throws org.apache.kafka.common.errors.ApiException with the node's error
   */
  public R result(EnvelopeResponseData response) {
    ByteBuffer data = response.responseData();
    if (data == null && response.errorCode() == ErrorCode.INVALID_REQUEST.code()) {
      throw new UnsupportedVersionException(
          "The node's Ritsem version does not support the call " + name);
    }
    if (response.errorCode() != ErrorCode.NONE.code()) {
      String text = data == null ? "" : StandardCharsets.UTF_8.decode(data.duplicate()).toString();
      throw Errors.forCode(response.errorCode()).exception(text.isEmpty() ? null : text);
    }
    return WireJson.decode(data == null ? ByteBuffer.allocate(0) : data, responseType);
  }

  /** Whether an envelope contains a call of this API. */
  public static boolean isIn(EnvelopeRequestData envelope) {
    ByteBuffer data = envelope.requestData();
    return data.hasRemaining() && data.get(data.position()) == MAGIC.charAt(0);
  }

  /** Splits a request, at the node. */
  public static Received receive(EnvelopeRequestData envelope) {
    ByteBuffer data = envelope.requestData().slice();
    int end = 0;
    while (end < Math.min(data.limit(), HEADER_BYTES_MAX) && data.get(end) != '\n') {
      end++;
    }
    return new Received(
        StandardCharsets.UTF_8.decode(data.slice(0, end)).toString(),
        data.position(Math.min(data.limit(), end + 1)));
  }

  /**
   * Decodes a request of this call, at the node.
   *
   * @throws WireException INVALID_REQUEST if it is too large or malformed
   */
  public Q arguments(Received request) {
    if (request.json().remaining() > requestBytesMax) {
      throw WireException.invalidRequest(
          String.format(Locale.ROOT, "A call must not exceed %,d bytes.", requestBytesMax));
    }
    Q arguments;
    try {
      arguments = WireJson.decode(request.json(), requestType);
    } catch (UncheckedIOException malformed) {
      arguments = null;
    }
    if (arguments == null) {
      throw WireException.invalidRequest("The %s request is malformed.".formatted(name));
    }
    return arguments;
  }

  /** Encodes a response, at the node. */
  public EnvelopeResponseData response(R result) {
    return new EnvelopeResponseData().setResponseData(WireJson.encode("", result));
  }

  /** Encodes an error, at the node. */
  public static EnvelopeResponseData error(ErrorCode error, @Nullable String message) {
    return new EnvelopeResponseData()
        .setErrorCode(error.code())
        .setResponseData(StandardCharsets.UTF_8.encode(message == null ? "" : message));
  }
}
