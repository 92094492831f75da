package dev.ritsem.broker.metadata.publishing;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.ConfigFactory;
import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ControlMessage;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.TopicId;
import dev.ritsem.broker.metadata.broker.BrokerRegistration;
import dev.ritsem.broker.metadata.broker.BrokerRequest;
import dev.ritsem.broker.metadata.broker.Endpoint;
import dev.ritsem.broker.metadata.controller.ControllerActor;
import dev.ritsem.broker.metadata.controller.ControllerReply;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.quorum.QuorumMessage;
import dev.ritsem.broker.metadata.topic.NewTopic;
import dev.ritsem.broker.metadata.topic.PartitionRegistration;
import dev.ritsem.broker.metadata.topic.TopicRef;
import dev.ritsem.broker.metadata.topic.TopicRequest.CreateTopics;
import dev.ritsem.broker.metadata.topic.TopicRequest.DeleteTopics;
import dev.ritsem.broker.metadata.topic.TopicResult;
import dev.ritsem.node.internal.cluster.ClusterAkkaConfig;
import dev.ritsem.testing.ProductClasses;
import dev.ritsem.testing.TestActors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every message between nodes is unchanged after encoding and decoding as CBOR. */
class ControlMessagesTest {
  @RegisterExtension
  final TestActors actors =
      TestActors.with(
          ClusterAkkaConfig.MESSAGES.withFallback(
              ConfigFactory.parseResources("ritsem-akka.conf")));

  /** Values whose constructors do not take just anything. */
  private static final Map<Class<?>, Object> SAMPLES =
      Map.of(
          PartitionRegistration.class,
              new PartitionRegistration(
                  List.of(new BrokerId(1), new BrokerId(2)),
                  List.of(new BrokerId(2)),
                  new BrokerId(2),
                  7,
                  9),
          BrokerRegistration.class,
              new BrokerRegistration(
                  new BrokerId(1),
                  new UUID(3, 4),
                  5,
                  List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "h", 9092)),
                  null,
                  true));

  /** Messages that stay on their node, which are never encoded. */
  private static final Set<String> LOCAL =
      Set.of(
          "Start",
          "ContinueWriting",
          "Overdue",
          "BrokerArrived",
          "ClientArrived",
          "ClientTurn",
          "DropOverdue",
          "Due",
          "Moved",
          "PolicyChecked",
          "WriterStopped");

  @TestFactory
  Stream<DynamicTest> every_control_message_arrives_as_it_was_sent() {
    List<Class<?>> messages = messages();
    assertThat(messages).contains(ImageTransferPart.class, ControllerActor.NewerImage.class);
    assertThat(messages).hasSizeGreaterThan(25);
    return messages.stream()
        .flatMap(type ->
            ControllerRequest.class.isAssignableFrom(type)
                ? Stream.of(type, new ReplyType(type))
                : Stream.of(type))
        .flatMap(type -> Stream.of(false, true).map(sparse -> new Case(type, sparse)))
        .map(test -> DynamicTest.dynamicTest(test.toString(), () -> arrives(test)));
  }

  /** While a cluster gets a new version, node by node, messages have more or fewer fields. */
  @Test
  void fieldsOfAnotherVersionAreSkippedOrMissing() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator cbor = new CBORFactory().createGenerator(bytes)) {
      cbor.writeStartObject();
      cbor.writeObjectFieldStart("requester");
      cbor.writeNumberField("value", 3);
      cbor.writeEndObject();
      cbor.writeStringField("unknown", "yet");
      cbor.writeEndObject();
    }

    QuorumMessage.CommittedEntriesRequest expected =
        new QuorumMessage.CommittedEntriesRequest(new BrokerId(3), 0);
    Serialization serialization = SerializationExtension.get(actors.system());

    Object arrived =
        serialization
            .deserialize(
                bytes.toByteArray(),
                serialization.findSerializerFor(expected).identifier(),
                "CommittedEntriesRequest")
            .get();

    assertThat(arrived).isEqualTo(expected);
  }

  @Test
  void aPathThatIsTooDeepIsNotResolved() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator cbor = new CBORFactory().createGenerator(bytes)) {
      cbor.writeStartObject();
      cbor.writeStringField("replyTo", "akka://r@h:1" + "/a".repeat(33));
      cbor.writeEndObject();
    }
    Serialization serialization = SerializationExtension.get(actors.system());
    int serializer = serialization.serializerFor(ImageFetchRequest.class).identifier();

    assertThat(
            serialization
                .deserialize(bytes.toByteArray(), serializer, "ImageFetchRequest")
                .failed()
                .get())
        .hasStackTraceContaining("too long or too deep");
  }

  /** Clients may send such a config; the controller refuses it. */
  @Test
  void aConfigWithoutAValueArrives() throws Exception {
    Map<String, @Nullable String> configs = new HashMap<>();
    configs.put("retention.ms", null);
    CreateTopics request = new CreateTopics(List.of(new NewTopic("a", 1, 1, configs)), false);
    Serialization serialization = SerializationExtension.get(actors.system());

    Object arrived =
        serialization
            .deserialize(
                serialization.serialize(request).get(),
                serialization.findSerializerFor(request).identifier(),
                "CreateTopics")
            .get();

    assertThat(arrived).isEqualTo(request);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "07", "80", "f6", "bf", "a166777269746572", "a16677726974657207"})
  void bytesThatAreNoMessageAreRefused(String hex) {
    Serialization serialization = SerializationExtension.get(actors.system());
    int identifier =
        serialization
            .findSerializerFor(new QuorumMessage.CommittedEntriesRequest(new BrokerId(3), 0))
            .identifier();

    assertThat(
            serialization
                .deserialize(HexFormat.of().parseHex(hex), identifier, "VoteRequest")
                .isFailure())
        .isTrue();
  }

  @Test
  void aRequestAndAReplyForManyTopicsFitIntoAFrame() {
    List<TopicRef> topics =
        IntStream.range(0, 45_000).mapToObj(i -> TopicRef.named("topic-" + i)).toList();
    TestProbe<ControllerReply<List<TopicResult>>> sender = TestProbe.create(actors.system());
    Object ask = new ControllerActor.Ask<>(new DeleteTopics(topics, null), sender.ref());
    Object reply = replyAbout(topics);

    assertThat(inAFrame(ask).equals(ask)).isTrue();
    assertThat(inAFrame(reply).equals(reply)).isTrue();
  }

  @Test
  void theSenderLearnsAtOnceThatARequestOrItsReplyIsTooLarge() {
    List<TopicRef> topics =
        IntStream.range(0, 150_000)
            .mapToObj(i -> UUID.nameUUIDFromBytes(ByteBuffer.allocate(4).putInt(i).array()))
            .map(id -> TopicRef.of(TopicId.of(id)))
            .toList();
    TestProbe<ControllerReply<List<TopicResult>>> sender = TestProbe.create(actors.system());
    Object ask = new ControllerActor.Ask<>(new DeleteTopics(topics, null), sender.ref());

    assertThat(SerializationExtension.get(actors.system()).serialize(ask).isFailure()).isTrue();
    assertThat(sender.receiveMessage().error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(((ControllerReply<?>) inAFrame(replyAbout(topics))).error())
        .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
  }

  @Test
  void aMessageThatInflatesBeyondAnySendersLimitIsNotRead() throws IOException {
    ByteArrayOutputStream bomb = new ByteArrayOutputStream();
    try (GZIPOutputStream zeros = new GZIPOutputStream(bomb)) {
      zeros.write(new byte[FramedBytes.INFLATED_BYTES_MAX + 1]);
    }
    Serialization serialization = SerializationExtension.get(actors.system());
    int identifier = serialization.findSerializerFor(replyAbout(List.of())).identifier();

    assertThat(
            serialization.deserialize(bomb.toByteArray(), identifier, "VoteRequest").failed().get())
        .hasStackTraceContaining("the message has more than");
  }

  private static ControllerReply<List<TopicResult>> replyAbout(List<TopicRef> topics) {
    return new ControllerReply<>(
        DeleteTopics.class,
        ErrorCode.NONE,
        null,
        7,
        topics.stream()
            .map(one -> TopicResult.failure(one.name(), one.id(), ErrorCode.INVALID_REQUEST, "No."))
            .toList());
  }

  private Object inAFrame(Object message) {
    Serialization serialization = SerializationExtension.get(actors.system());
    var serializer = serialization.findSerializerFor(message);
    byte[] bytes = serialization.serialize(message).get();
    assertThat(bytes.length).isLessThan(2 << 20);
    return serialization
        .deserialize(bytes, serializer.identifier(), Serializers.manifestFor(serializer, message))
        .get();
  }

  private record Case(Type type, boolean sparse) {
    @Override
    public String toString() {
      return type.getTypeName() + (sparse ? " without what may be missing" : "");
    }
  }

  private static List<Class<?>> messages() {
    return ProductClasses.recordsImplementing(ControlMessage.class).stream()
        .filter(type -> !isLocal(type) && type != ControllerReply.class)
        .toList();
  }

  private static boolean isLocal(Class<?> message) {
    return Set.of("ControllerActor", "ControllerForwarder")
            .contains(message.getNestHost().getSimpleName())
        && LOCAL.contains(message.getSimpleName());
  }

  private void arrives(Case test) throws Exception {
    Object message =
        test.type() instanceof ReplyType reply
            ? reply(reply, test.sparse())
            : sample((Class<?>) test.type(), test.sparse());
    Serialization serialization = SerializationExtension.get(actors.system());
    var serializer = serialization.findSerializerFor(message);
    assertThat(serializer.getClass().getSimpleName()).isEqualTo("ControlMessageSerializer");

    byte[] bytes = serialization.serialize(message).get();
    Object arrived =
        serialization
            .deserialize(
                bytes, serializer.identifier(), Serializers.manifestFor(serializer, message))
            .get();

    assertThat(arrived).isEqualTo(message);
  }

  private ControllerReply<?> reply(ReplyType type, boolean refused) throws Exception {
    return refused
        ? new ControllerReply<>(type.request(), ErrorCode.NOT_CONTROLLER, "moved", 7, null)
        : new ControllerReply<>(
            type.request(), ErrorCode.NONE, null, 7, required(type.getActualTypeArguments()[0]));
  }

  private @Nullable Object value(Type type, boolean sparse) throws Exception {
    if (type instanceof ParameterizedType generic) {
      Class<?> raw = (Class<?>) generic.getRawType();
      Type[] of = generic.getActualTypeArguments();
      if (raw == ActorRef.class) {
        TestProbe<Object> probe = actors.probe(Object.class);
        return probe.ref();
      }
      if (raw == List.class) {
        return sparse ? List.of() : List.of(required(of[0]), required(of[0]));
      }
      if (raw == Set.class) {
        return sparse ? Set.of() : Set.of(required(of[0]));
      }
      if (raw == Map.class) {
        return sparse ? Map.of() : Map.of(required(of[0]), required(of[1]));
      }
      if (raw == ControllerRequest.class) {
        return new BrokerRequest.FenceBroker(new BrokerId(1), 7);
      }
      throw new AssertionError("no sample of " + type);
    }
    return sample((Class<?>) type, sparse);
  }

  private Object required(Type type) throws Exception {
    Object value = value(type, false);
    assertThat(value).isNotNull();
    return value;
  }

  private Object sample(Class<?> type, boolean sparse) throws Exception {
    Object sample = SAMPLES.get(type);
    if (sample != null) {
      return sample;
    }
    if (type == int.class || type == Integer.class) {
      return 7;
    } else if (type == long.class || type == Long.class) {
      return Long.MAX_VALUE - 7;
    } else if (type == short.class) {
      return (short) 7;
    } else if (type == Double.class) {
      return 0.7;
    } else if (type == boolean.class) {
      return true;
    } else if (type == String.class) {
      return sparse ? "t" : "töpic";
    } else if (type == UUID.class) {
      return new UUID(7, 8);
    } else if (type == ByteBuffer.class) {
      return ByteBuffer.wrap(new byte[] {0, 1, 2, 3, 4}).slice(1, 3);
    } else if (type.isEnum()) {
      return type.getEnumConstants()[sparse ? 0 : type.getEnumConstants().length - 1];
    } else if (type.isRecord()) {
      return record(type, sparse);
    }
    throw new AssertionError("no sample of " + type);
  }

  private Object record(Class<?> type, boolean sparse) throws Exception {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      boolean optional = components[i].getAnnotatedType().isAnnotationPresent(Nullable.class);
      values[i] = sparse && optional ? null : value(components[i].getGenericType(), sparse);
    }
    Constructor<?> constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true);
    return constructor.newInstance(values);
  }
}
