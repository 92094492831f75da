package dev.ritsem.multijvm.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.broker.registry.RegistryCall;
import dev.ritsem.broker.registry.RegistryEnvelope;
import dev.ritsem.multijvm.HostileBatches;
import dev.ritsem.multijvm.HostileMetrics;
import dev.ritsem.multijvm.WireConnection;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.PushTelemetryRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * What unauthenticated clients, and a user without permissions, do to a node. One step is one
 * connection.
 */
enum Attack {
  /** Connections that say nothing, or only begin a TLS handshake, at any port. */
  SILENCE {
    @Override
    void step(Victim victim, Random random) throws IOException {
      InetSocketAddress port = victim.ports().get(random.nextInt(victim.ports().size()));
      Socket socket = victim.hold(new Socket());
      socket.connect(port, LIMIT_MS);
      if (random.nextBoolean()) {
        socket.getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc, 3, 3});
      }
    }
  },

  /** Half a request before the login. */
  HALF_REQUEST {
    @Override
    void step(Victim victim, Random random) throws IOException {
      byte[] half = new byte[270_000];
      ByteBuffer.wrap(half).putInt(524_288).putShort(ApiKeys.SASL_HANDSHAKE.id).putShort((short) 1);
      victim.dial().getOutputStream().write(half);
    }
  },

  /** Half a request of a user. */
  HALF_REQUEST_OF_A_USER {
    @Override
    void step(Victim victim, Random random) throws IOException {
      Socket socket = victim.dial();
      victim.login(socket);
      byte[] half = new byte[200_000];
      ByteBuffer.wrap(half).putInt(50_000_000).putShort(ApiKeys.PRODUCE.id).putShort((short) 9);
      socket.getOutputStream().write(half);
    }
  },

  /** A request directly behind the login must not run with the permissions of anybody else. */
  LOGIN_RACE {
    @Override
    void step(Victim victim, Random random) throws IOException {
      WireConnection wire = new WireConnection(victim.dial());
      wire.send(ApiKeys.SASL_HANDSHAKE, (short) 1, handshake());
      wire.send(ApiKeys.SASL_AUTHENTICATE, (short) 1, password());
      wire.send(
          ApiKeys.DESCRIBE_ACLS,
          (short) 1,
          new DescribeAclsRequestData()
              .setResourceTypeFilter((byte) 1)
              .setPatternTypeFilter((byte) 1)
              .setOperation((byte) 1)
              .setPermissionType((byte) 1));
      wire.receive();
      wire.receive();
      DescribeAclsResponseData acls = (DescribeAclsResponseData) wire.receive();
      if (acls.errorCode() != Errors.CLUSTER_AUTHORIZATION_FAILED.code()) {
        throw new AssertionError("a user without permissions got " + acls);
      }
    }
  },

  /** A pattern that is expensive to match. */
  PATTERN {
    @Override
    void step(Victim victim, Random random) throws IOException {
      WireConnection wire = victim.login(victim.dial());
      wire.send(
          ApiKeys.LIST_TRANSACTIONS,
          (short) 2,
          new ListTransactionsRequestData()
              .setTransactionalIdPattern(
                  "((((a?){30}){30}){30}){%d}".formatted(random.nextInt(30))));
      wire.receive();
    }
  },

  /** A batch of some KB that becomes 200 MB, to a topic on which the user may write. */
  BOMB {
    @Override
    void step(Victim victim, Random random) throws IOException {
      WireConnection wire = victim.login(victim.dial());
      ProduceRequestData request =
          new ProduceRequestData().setAcks((short) 1).setTimeoutMs(LIMIT_MS);
      request
          .topicData()
          .add(
              new TopicProduceData()
                  .setName(OPEN_TOPIC)
                  .setPartitionData(
                      List.of(
                          new PartitionProduceData()
                              .setIndex(0)
                              .setRecords(
                                  MemoryRecords.readableRecords(ByteBuffer.wrap(BOMB_BYTES))))));
      wire.send(ApiKeys.PRODUCE, (short) 9, request);
      wire.receive();
    }
  },

  /** Requests whose responses are never read. */
  UNREAD {
    @Override
    void step(Victim victim, Random random) throws IOException {
      WireConnection wire = victim.login(victim.dial());
      for (int i = 0; i < 100; i++) {
        wire.send(ApiKeys.METADATA, (short) 9, new MetadataRequestData().setTopics(null));
      }
    }
  },

  /** Many metrics under a new client instance id. */
  METRICS {
    @Override
    void step(Victim victim, Random random) throws IOException {
      WireConnection wire = victim.login(victim.dial());
      Uuid instance = new Uuid(random.nextLong(), random.nextLong());
      wire.send(
          ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
          (short) 0,
          new GetTelemetrySubscriptionsRequestData().setClientInstanceId(instance));
      GetTelemetrySubscriptionsResponseData subscription =
          (GetTelemetrySubscriptionsResponseData) wire.receive();
      wire.send(
          ApiKeys.PUSH_TELEMETRY,
          (short) 0,
          new PushTelemetryRequestData()
              .setClientInstanceId(instance)
              .setSubscriptionId(subscription.subscriptionId())
              .setCompressionType(CompressionType.GZIP.id)
              .setMetrics(ByteBuffer.wrap(SERIES)));
      wire.receive();
    }
  },

  /** Large schemas for a topic on which the user may write, and their list, which is never read. */
  SCHEMAS {
    @Override
    void step(Victim victim, Random random) throws IOException {
      WireConnection wire = victim.login(victim.dial());
      String schema =
          "{'type':'record','name':'Large','doc':'%d%s','fields':[]}"
              .formatted(random.nextInt(8), "x".repeat(500_000))
              .replace('\'', '"');
      String body = JsonNodeFactory.instance.objectNode().put("schema", schema).toString();
      wire.send(
          ApiKeys.ENVELOPE,
          (short) 0,
          RegistryEnvelope.of(
              new RegistryCall(
                  "POST /subjects/{subject}/versions",
                  Map.of("subject", OPEN_TOPIC),
                  Map.of(),
                  body)));
      wire.receive();
      for (int i = 0; i < 60; i++) {
        wire.send(
            ApiKeys.ENVELOPE,
            (short) 0,
            RegistryEnvelope.of(new RegistryCall("GET /schemas", Map.of(), Map.of(), "")));
      }
    }
  },

  /** HTTP headers that do not end. */
  HTTP {
    @Override
    void step(Victim victim, Random random) throws IOException {
      victim
          .dial(victim.http())
          .getOutputStream()
          .write(
              "GET /api/health HTTP/1.1\r\nHost: localhost\r\nX: "
                  .getBytes(StandardCharsets.US_ASCII));
    }
  };

  /** A topic on which the attacker may write. */
  static final String OPEN_TOPIC = "open";

  static final String USER = "mallory";
  static final String PASSWORD = "the password of mallory";

  /** How long a victim may take to accept and answer a step; then the next one follows. */
  private static final int LIMIT_MS = 5_000;

  private static final byte[] BOMB_BYTES = HostileBatches.bomb(200_000_000);
  private static final byte[] SERIES = HostileMetrics.manySeries();

  /** Makes one connection to the node, which stays open. An error of the network is no matter. */
  abstract void step(Victim victim, Random random) throws IOException;

  /**
   * A node.
   *
   * @param clients where users log in
   * @param ports all that it listens at
   * @param held the open connections, the oldest first
   */
  record Victim(
      InetSocketAddress clients,
      InetSocketAddress http,
      List<InetSocketAddress> ports,
      SSLContext tls,
      Deque<Socket> held) {
    Socket hold(Socket socket) {
      held.addLast(socket);
      return socket;
    }

    private Socket dial() throws IOException {
      return dial(clients);
    }

    /**
     * A TLS connection. Held is what is below it: closing TLS would wait for a node that does not
     * read any more.
     */
    private Socket dial(InetSocketAddress port) throws IOException {
      Socket socket = hold(new Socket());
      socket.setSoTimeout(LIMIT_MS);
      socket.connect(port, LIMIT_MS);
      return tls.getSocketFactory()
          .createSocket(socket, port.getHostString(), port.getPort(), /* autoClose= */ true);
    }

    private WireConnection login(Socket socket) throws IOException {
      WireConnection wire = new WireConnection(socket);
      wire.send(ApiKeys.SASL_HANDSHAKE, (short) 1, handshake());
      wire.receive();
      wire.send(ApiKeys.SASL_AUTHENTICATE, (short) 1, password());
      wire.receive();
      return wire;
    }
  }

  private static SaslHandshakeRequestData handshake() {
    return new SaslHandshakeRequestData().setMechanism("PLAIN");
  }

  private static SaslAuthenticateRequestData password() {
    return new SaslAuthenticateRequestData()
        .setAuthBytes(("\0" + USER + "\0" + PASSWORD).getBytes(StandardCharsets.UTF_8));
  }
}
