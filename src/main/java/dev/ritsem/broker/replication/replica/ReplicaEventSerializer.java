package dev.ritsem.broker.replication.replica;

import akka.serialization.SerializerWithStringManifest;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.ritsem.base.LeaderEpoch;
import dev.ritsem.broker.metadata.image.RecordFormats;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameFollower;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameLeader;
import dev.ritsem.broker.replication.replica.ReplicaEvent.BecameOffline;
import dev.ritsem.broker.replication.replica.ReplicaEvent.Deleted;
import dev.ritsem.broker.replication.replica.ReplicaState.Follower;
import dev.ritsem.broker.replication.replica.ReplicaState.Leader;
import dev.ritsem.broker.replication.replica.ReplicaState.Offline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * The bytes of a replica's decisions in the journal, and of its state in snapshots: the records of
 * {@link ReplicaEvent} and {@link ReplicaState} in their {@link RecordFormats}. The manifest names
 * the type. A role is an array of its name and its record.
 *
 * <p>The names of the types and of their components are a format on disk. A component may be added
 * if its absence means null, 0 or empty; any other change needs a new manifest.
 */
public final class ReplicaEventSerializer extends SerializerWithStringManifest {
  /** Part of the journal's format: never changes. */
  private static final int IDENTIFIER = 8301;

  private static final Map<String, Class<?>> TYPES =
      Map.of(
          "became-leader", BecameLeader.class,
          "became-follower", BecameFollower.class,
          "became-offline", BecameOffline.class,
          "log-changed", ReplicaEvent.LogChanged.class,
          "log-rebuilt", ReplicaEvent.LogRebuilt.class,
          "deleted", Deleted.class,
          "state", ReplicaState.class);

  private static final Map<String, Class<?>> ROLES =
      Map.of("offline", Offline.class, "follower", Follower.class, "leader", Leader.class);

  private final CBORFactory cbor = new CBORFactory();
  private final RecordFormats formats = RecordFormats.forStorage();

  public ReplicaEventSerializer() {
    formats.add(
        LeaderEpoch.class,
        (epoch, to) -> to.writeNumber(((LeaderEpoch) epoch).value()),
        from -> new LeaderEpoch(from.getIntValue()));
    formats.add(ReplicaState.RoleState.class, this::writeRole, this::readRole);
  }

  /** The configuration with which an actor system uses this serializer. */
  public static Config config() {
    String name = "ritsem-replica";
    return ConfigFactory.parseMap(
        Map.of(
            "akka.actor.serializers." + name,
            ReplicaEventSerializer.class.getName(),
            binding(ReplicaEvent.class),
            name,
            binding(ReplicaState.class),
            name),
        "serializers of replication");
  }

  private static String binding(Class<?> type) {
    return "akka.actor.serialization-bindings." + ConfigUtil.quoteString(type.getName());
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object object) {
    return nameOf(object, TYPES);
  }

  @Override
  public byte[] toBinary(Object object) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JsonGenerator to = cbor.createGenerator(bytes)) {
      formats.of(object.getClass()).write(object, to);
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    return bytes.toByteArray();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    try (JsonParser from = cbor.createParser(bytes)) {
      return readNext(manifest, TYPES, from);
    } catch (IOException | IllegalArgumentException e) {
      NotSerializableException refusal =
          new NotSerializableException("cannot read %s: %s".formatted(manifest, e.getMessage()));
      refusal.initCause(e);
      throw refusal;
    }
  }

  private void writeRole(Object role, JsonGenerator to) throws IOException {
    to.writeStartArray();
    to.writeString(nameOf(role, ROLES));
    formats.of(role.getClass()).write(role, to);
    to.writeEndArray();
  }

  private Object readRole(JsonParser from) throws IOException {
    RecordFormats.expect(JsonToken.START_ARRAY, from);
    from.nextToken();
    Object role = readNext(String.valueOf(from.getText()), ROLES, from);
    from.nextToken();
    RecordFormats.expect(JsonToken.END_ARRAY, from);
    return role;
  }

  private Object readNext(String name, Map<String, Class<?>> types, JsonParser from)
      throws IOException {
    Class<?> type = types.get(name);
    if (type == null) {
      throw new IOException("unknown type " + name);
    }
    from.nextToken();
    return formats.of(type).read(from);
  }

  private static String nameOf(Object object, Map<String, Class<?>> types) {
    for (Map.Entry<String, Class<?>> type : types.entrySet()) {
      if (type.getValue().isInstance(object)) {
        return type.getKey();
      }
    }
    throw new IllegalArgumentException("not a replica event or state: " + object.getClass());
  }
}
