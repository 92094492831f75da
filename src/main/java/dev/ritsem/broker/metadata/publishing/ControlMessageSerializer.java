package dev.ritsem.broker.metadata.publishing;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.Adapter;
import akka.serialization.SerializerWithStringManifest;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.ritsem.base.ControlMessage;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.akkainternal.RemoteMessages;
import dev.ritsem.broker.metadata.MetadataSubjects;
import dev.ritsem.broker.metadata.controller.ChangeVoters;
import dev.ritsem.broker.metadata.controller.ControllerActor;
import dev.ritsem.broker.metadata.controller.ControllerReply;
import dev.ritsem.broker.metadata.controller.ControllerRequest;
import dev.ritsem.broker.metadata.controller.DescribeQuorum;
import dev.ritsem.broker.metadata.image.RecordFormats;
import dev.ritsem.broker.metadata.publishing.FramedBytes.FrameOverflowException;
import dev.ritsem.broker.metadata.quorum.QuorumMessage;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Akka serializer of {@link ControlMessage}s, which writes CBOR with {@link RecordFormats}. The
 * manifest is the message's name in {@link MessageTypes}. The manifest of a controller's reply also
 * names the request, which determines the type of the value.
 */
public final class ControlMessageSerializer extends SerializerWithStringManifest {
  /** The same on all nodes of a cluster. */
  private static final int IDENTIFIER = 8401;

  private static final String MESSAGES = "ritsem.control-messages";
  private static final String REPLY_TO = "ControllerReply:";

  private static final List<Class<?>> OF_METADATA =
      List.of(
          QuorumMessage.class,
          ControllerActor.Ask.class,
          ControllerActor.NewerImage.class,
          ChangeVoters.class,
          DescribeQuorum.class,
          ImageFetchRequest.class,
          ImageTransferPart.class);

  /** Remembers no field names: those of forwarded requests are chosen by clients. */
  private final CBORFactory cbor =
      CBORFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
          .build();

  private final MessageTypes types;
  private final RecordFormats formats = new RecordFormats();

  /** Called by Akka, once for each actor system. */
  public ControlMessageSerializer(ExtendedActorSystem system) {
    List<Class<?>> registered = new ArrayList<>(OF_METADATA);
    registered.addAll(MetadataSubjects.REQUESTS);
    for (String name : system.settings().config().getStringList(MESSAGES)) {
      registered.add(classNamed(name));
    }
    this.types = new MessageTypes(registered);
    addMessageFormats(() -> ActorRefResolver.get(Adapter.toTyped(system)));
  }

  private void addMessageFormats(Supplier<ActorRefResolver> actors) {
    formats.add(
        ActorRef.class,
        (ref, to) -> to.writeString(actors.get().toSerializationFormat((ActorRef<?>) ref)),
        from -> {
          RemoteMessages.checkPath(from.getText());
          return actors.get().resolveActorRef(from.getText());
        });
    formats.add(
        Class.class,
        (type, to) -> to.writeString(types.nameOf((Class<?>) type)),
        from -> types.find(from.getText()));
    // A map whose only field has the name of the request.
    formats.add(
        ControllerRequest.class,
        (request, to) -> {
          to.writeStartObject();
          to.writeFieldName(types.nameOf(request.getClass()));
          formats.of(request.getClass()).write(request, to);
          to.writeEndObject();
        },
        from -> {
          String name = from.nextFieldName();
          if (name == null) {
            throw new IOException("the request has no name");
          }
          from.nextToken();
          Object request = formats.of(types.find(name)).read(from);
          if (from.nextToken() != JsonToken.END_OBJECT) {
            throw new IOException("more than one request");
          }
          return request;
        });
  }

  /**
   * The configuration that registers this serializer with an actor system.
   *
   * @param others message types of other packages, or sealed interfaces of such
   */
  public static Config config(Class<?>... others) {
    return ConfigFactory.parseString(
            """
            akka.actor {
              serializers.ritsem-control = "%s"
              serialization-bindings { "%s" = ritsem-control }
            }
            """
                .formatted(
                    ControlMessageSerializer.class.getName(), ControlMessage.class.getName()))
        .withValue(
            MESSAGES,
            ConfigValueFactory.fromIterable(
                Stream.of(others).map(Class::getName).collect(Collectors.toList())));
  }

  private static Class<?> classNamed(String name) {
    try {
      return Class.forName(name, false, ControlMessageSerializer.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(MESSAGES + " names an unknown class", e);
    }
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return message instanceof ControllerReply<?> reply
        ? REPLY_TO + types.nameOf(reply.request())
        : types.nameOf(message.getClass());
  }

  @Override
  public byte[] toBinary(Object message) {
    try {
      return write(message);
    } catch (FrameOverflowException e) {
      if (message instanceof ControllerReply<?> reply) {
        return toBinary(withoutValue(reply));
      } else if (message instanceof ControllerActor.Ask<?> ask) {
        // Only here is it known that a request leaves its node, whose client would wait in vain.
        ask.refuse(
            ErrorCode.POLICY_VIOLATION,
            "The request is too large to be passed on to the controller; send it in parts.");
      }
      throw new UncheckedIOException(e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + message, e);
    }
  }

  private byte[] write(Object message) throws IOException {
    RecordFormats.Format format = formats.of(type(manifest(message)));
    return FramedBytes.of(target -> {
      try (JsonGenerator to = cbor.createGenerator(target)) {
        format.write(message, to);
      }
    });
  }

  private static ControllerReply<?> withoutValue(ControllerReply<?> reply) {
    String why =
        "The controller has handled the request, but its results are too large to be sent.";
    return new ControllerReply<>(
        reply.request(), ErrorCode.MESSAGE_TOO_LARGE, why, reply.imageVersion(), null);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    RecordFormats.Format format = formats.of(type(manifest));
    try (JsonParser from = cbor.createParser(FramedBytes.contentOf(bytes))) {
      from.nextToken();
      return format.read(from);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a " + manifest, e);
    }
  }

  private Type type(String manifest) throws NotSerializableException {
    return manifest.startsWith(REPLY_TO)
        ? new ReplyType(types.find(manifest.substring(REPLY_TO.length())))
        : types.find(manifest);
  }
}
