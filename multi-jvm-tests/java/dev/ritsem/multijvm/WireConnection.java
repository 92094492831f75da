package dev.ritsem.multijvm;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A connection to one node that sends single requests without retries, because retries of Kafka's
 * clients would hide the node's responses.
 */
public final class WireConnection implements AutoCloseable {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(90);
  private static final short METADATA_VERSION = 4;

  private final Socket socket;
  private final Queue<RequestHeader> open = new ArrayDeque<>();
  private int lastCorrelationId;

  /** Dials. */
  public WireConnection(InetSocketAddress node) throws IOException {
    this(node, ANSWER_LIMIT);
  }

  /** Dials; waits so long for each answer. */
  public WireConnection(InetSocketAddress node, Duration answerLimit) throws IOException {
    this(new Socket());
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(Math.toIntExact(answerLimit.toMillis()));
    socket.connect(node, Math.toIntExact(answerLimit.toMillis()));
  }

  /** Uses a socket, for example one with TLS, and closes it in the end. */
  public WireConnection(Socket socket) {
    this.socket = socket;
  }

  /** Sends the request and does not wait for the answer. */
  public void send(AbstractRequest request) throws IOException {
    send(request.apiKey(), request.version(), request.data());
  }

  /** Sends what no client of Kafka's might send, as long as it can be written down. */
  public void send(ApiKeys api, short version, ApiMessage request) throws IOException {
    send(api, version, MessageUtil.toByteBufferAccessor(request, version).buffer());
  }

  /** Sends a request that has been encoded already. */
  public void send(ApiKeys api, short version, ByteBuffer body) throws IOException {
    RequestHeader header = new RequestHeader(api, version, "wire", ++lastCorrelationId);
    ByteBuffer head =
        MessageUtil.toByteBufferAccessor(header.data(), header.headerVersion()).buffer();
    int size = head.remaining() + body.remaining();
    socket
        .getOutputStream()
        .write(ByteBuffer.allocate(4 + size).putInt(size).put(head).put(body.duplicate()).array());
    open.add(header);
  }

  /**
   * The answer to the oldest request that has none.
   *
   * @throws IOException if the node has closed the connection, or does not answer in time
   */
  public ApiMessage receive() throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] frame = new byte[in.readInt()];
    in.readFully(frame);
    return AbstractResponse.parseResponse(ByteBuffer.wrap(frame), open.remove()).data();
  }

  /** What this node, and no other, knows of the cluster and of one topic or none. */
  public static MetadataResponseData metadata(InetSocketAddress node, String... topics)
      throws IOException {
    MetadataRequestData question = new MetadataRequestData().setAllowAutoTopicCreation(false);
    for (String topic : topics) {
      question.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(topic));
    }
    try (WireConnection connection = new WireConnection(node)) {
      connection.send(new MetadataRequest(question, METADATA_VERSION));
      return (MetadataResponseData) connection.receive();
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
