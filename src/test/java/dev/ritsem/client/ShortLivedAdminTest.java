package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.client.internal.admin.AdminConnection;
import dev.ritsem.testing.Background;
import dev.ritsem.wire.protocol.ResponseEncoder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** The admin client over blocking sockets, with failing brokers. */
class ShortLivedAdminTest {
  private static final long WAIT_SECONDS = 60;

  @Test
  void aBrokenConnectionIsOpenedAgain() throws Exception {
    try (FakeBroker broker = new FakeBroker();
        Admin admin = admin(broker.servers(), 60_000)) {
      broker.cluster().createTopic("t", 3);

      assertThat(get(admin.describeTopic("t")).partitions()).hasSize(3);
      broker.cutConnections();
      assertThat(get(admin.describeTopic("t")).partitions()).hasSize(3);
    }
  }

  @Test
  void aBrokerWithoutResponseFailsTheCallAtTheTimeoutWithTheCause() throws Exception {
    try (FakeBroker broker = new FakeBroker();
        Admin admin = admin(broker.servers(), 300)) {
      broker.silent(true);

      assertThatThrownBy(() -> get(admin.listTopics()))
          .cause()
          .isInstanceOf(TimeoutException.class)
          .hasMessageContainingAll(broker.servers(), "no response within 300 ms");
    }
  }

  @Test
  void anOldBrokerGetsRequestsInItsVersions() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Admin admin = admin("127.0.0.1:" + server.getLocalPort(), 60_000)) {
      CompletableFuture<Void> served = Background.run(() -> serveAsOldBroker(server));

      assertThat(get(admin.listTopics())).extracting(TopicListing::name).containsExactly("old");
      assertThat(served).succeedsWithin(WAIT_SECONDS, TimeUnit.SECONDS);
    }
  }

  /** Serves ApiVersions at version 0 and Metadata at version 1, and rejects everything newer. */
  private static void serveAsOldBroker(ServerSocket server) {
    try (Socket client = server.accept()) {
      DataInputStream input = new DataInputStream(client.getInputStream());
      ApiKeys api = ApiKeys.API_VERSIONS;
      while (api != ApiKeys.METADATA) {
        ByteBuffer request = ByteBuffer.wrap(input.readNBytes(input.readInt()));
        api = ApiKeys.forId(request.getShort());
        short version = request.getShort();
        short answered = api == ApiKeys.METADATA ? version : 0;
        ByteBuffer response =
            ResponseEncoder.encode(api, answered, request.getInt(), response(api, version))
                .inline();
        Channels.newChannel(client.getOutputStream()).write(response);
      }
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static ApiMessage response(ApiKeys api, short version) {
    if (api == ApiKeys.METADATA) {
      assertThat(version).isEqualTo((short) 1);
      MetadataResponseData metadata = new MetadataResponseData();
      metadata.topics().add(new MetadataResponseTopic().setName("old"));
      return metadata;
    }
    ApiVersionsResponseData versions =
        new ApiVersionsResponseData()
            .setErrorCode(version > 0 ? ErrorCode.UNSUPPORTED_VERSION.code() : 0);
    for (ApiVersion served :
        List.of(
            new ApiVersion().setApiKey(ApiKeys.API_VERSIONS.id),
            new ApiVersion().setApiKey(ApiKeys.METADATA.id).setMaxVersion((short) 1))) {
      versions.apiKeys().add(served);
    }
    return versions;
  }

  private static Admin admin(String servers, int timeoutMs) {
    String limit = Integer.toString(timeoutMs);
    return AdminConnection.openShortLived(
            Map.of(
                "bootstrap.servers", servers,
                "request.timeout.ms", limit,
                "default.api.timeout.ms", limit))
        .admin();
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(WAIT_SECONDS, TimeUnit.SECONDS);
  }
}
