package dev.ritsem.tool.cli;

import dev.ritsem.wire.protocol.ResponseEncoder;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import javax.net.ServerSocketFactory;
import javax.net.ssl.SSLException;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;

/**
 * Answers tools with minimal responses, so that the JVM loads their classes but none of a node's.
 */
final class WarmUpBroker implements AutoCloseable {
  private static final int ID = 1;
  private static final String HOST = "localhost";

  /** The mechanism of the users that {@code secure init} makes. */
  static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_512;

  private final String name;
  private final ServerSocket socket;
  private final CredentialCache.Cache<ScramCredential> users;

  /**
   * Listens on a free port.
   *
   * @param name of its one topic and its one group
   * @param sockets of plaintext or TLS
   * @param users who may log in
   */
  WarmUpBroker(
      String name, ServerSocketFactory sockets, CredentialCache.Cache<ScramCredential> users)
      throws IOException {
    this.name = name;
    this.users = users;
    this.socket = sockets.createServerSocket(0, 0, InetAddress.getLoopbackAddress());
    begin(this::accept);
  }

  String address() {
    return HOST + ":" + socket.getLocalPort();
  }

  private static void begin(Runnable task) {
    Thread thread = new Thread(task, "warm-up-broker");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = socket.accept();
        begin(() -> serve(client));
      }
    } catch (SocketException e) {
      // Closed: the tools have run.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void serve(Socket client) {
    try (client) {
      DataInputStream input = new DataInputStream(client.getInputStream());
      WritableByteChannel output = Channels.newChannel(client.getOutputStream());
      ScramSaslServer login = login();
      while (true) {
        ByteBuffer request = ByteBuffer.wrap(input.readNBytes(input.readInt()));
        RequestHeader header = RequestHeader.parse(request);
        ApiKeys api = header.apiKey();
        ApiMessage response =
            api == ApiKeys.SASL_AUTHENTICATE
                ? authenticate(login, request, header.apiVersion())
                : response(api);
        output.write(
            ResponseEncoder.encode(api, header.apiVersion(), header.correlationId(), response)
                .inline());
      }
    } catch (EOFException | SocketException | SSLException e) {
      // The tool has ended.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ScramSaslServer login() {
    try {
      return new ScramSaslServer(
          SCRAM,
          Map.of(),
          new ScramServerCallbackHandler(
              users, new DelegationTokenCache(ScramMechanism.mechanismNames())));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static ApiMessage authenticate(ScramSaslServer login, ByteBuffer request, short version)
      throws SaslException {
    byte[] token =
        new SaslAuthenticateRequestData(new ByteBufferAccessor(request), version).authBytes();
    return new SaslAuthenticateResponseData().setAuthBytes(login.evaluateResponse(token));
  }

  private ApiMessage response(ApiKeys api) {
    return switch (api) {
      case API_VERSIONS -> versions();
      case METADATA -> metadata();
      case SASL_HANDSHAKE ->
          new SaslHandshakeResponseData().setMechanisms(List.of(SCRAM.mechanismName()));
      case FIND_COORDINATOR ->
          new FindCoordinatorResponseData()
              .setCoordinators(
                  List.of(
                      new Coordinator()
                          .setKey(name)
                          .setNodeId(ID)
                          .setHost(HOST)
                          .setPort(socket.getLocalPort())));
      case CONSUMER_GROUP_DESCRIBE ->
          new ConsumerGroupDescribeResponseData()
              .setGroups(List.of(new DescribedGroup().setGroupId(name).setGroupState("Empty")));
      case OFFSET_FETCH ->
          new OffsetFetchResponseData()
              .setGroups(
                  List.of(
                      new OffsetFetchResponseGroup()
                          .setGroupId(name)
                          .setTopics(
                              List.of(
                                  new OffsetFetchResponseTopics()
                                      .setName(name)
                                      .setPartitions(
                                          List.of(new OffsetFetchResponsePartitions()))))));
      case LIST_OFFSETS ->
          new ListOffsetsResponseData()
              .setTopics(
                  List.of(
                      new ListOffsetsTopicResponse()
                          .setName(name)
                          .setPartitions(List.of(new ListOffsetsPartitionResponse()))));
      default -> api.messageType.newResponse();
    };
  }

  private static ApiMessage versions() {
    ApiVersionsResponseData versions = new ApiVersionsResponseData();
    Arrays.stream(ApiKeys.values())
        .filter(api -> api.hasValidVersion())
        .map(
            api ->
                new ApiVersion()
                    .setApiKey(api.id)
                    .setMinVersion(api.oldestVersion())
                    .setMaxVersion(api.latestVersion(false)))
        .forEach(versions.apiKeys()::add);
    return versions;
  }

  private ApiMessage metadata() {
    MetadataResponseData metadata = new MetadataResponseData().setControllerId(ID);
    metadata
        .brokers()
        .add(
            new MetadataResponseBroker()
                .setNodeId(ID)
                .setHost(HOST)
                .setPort(socket.getLocalPort()));
    metadata
        .topics()
        .add(
            new MetadataResponseTopic()
                .setName(name)
                .setPartitions(
                    List.of(
                        new MetadataResponsePartition()
                            .setLeaderId(ID)
                            .setReplicaNodes(List.of(ID))
                            .setIsrNodes(List.of(ID)))));
    return metadata;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
