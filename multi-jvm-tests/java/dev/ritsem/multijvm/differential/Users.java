package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.ritsem.multijvm.WireConnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The users of both servers, who log in by SASL/PLAIN: an administrator, and others who have every
 * permission but one.
 */
final class Users {
  static final String ADMIN = "admin";
  private static final String PASSWORD = "secret";

  /** Every permission that there is. */
  private static final Map<ResourceType, Set<AclOperation>> PERMISSIONS =
      new EnumMap<>(
          Map.of(
              ResourceType.TOPIC,
              EnumSet.of(
                  AclOperation.READ,
                  AclOperation.WRITE,
                  AclOperation.CREATE,
                  AclOperation.DELETE,
                  AclOperation.ALTER,
                  AclOperation.DESCRIBE,
                  AclOperation.DESCRIBE_CONFIGS,
                  AclOperation.ALTER_CONFIGS),
              ResourceType.GROUP,
              EnumSet.of(
                  AclOperation.READ,
                  AclOperation.DELETE,
                  AclOperation.DESCRIBE,
                  AclOperation.DESCRIBE_CONFIGS,
                  AclOperation.ALTER_CONFIGS),
              ResourceType.CLUSTER,
              EnumSet.of(
                  AclOperation.CREATE,
                  AclOperation.ALTER,
                  AclOperation.DESCRIBE,
                  AclOperation.CLUSTER_ACTION,
                  AclOperation.DESCRIBE_CONFIGS,
                  AclOperation.ALTER_CONFIGS,
                  AclOperation.IDEMPOTENT_WRITE),
              ResourceType.TRANSACTIONAL_ID,
              EnumSet.of(AclOperation.WRITE, AclOperation.DESCRIBE),
              ResourceType.USER,
              EnumSet.of(AclOperation.CREATE_TOKENS, AclOperation.DESCRIBE_TOKENS),
              ResourceType.DELEGATION_TOKEN,
              EnumSet.of(AclOperation.DESCRIBE)));

  /**
   * A user without a permission.
   *
   * @param types of the resources on which the user lacks the operation
   */
  record Limited(AclOperation lacking, Set<ResourceType> types) {
    String name() {
      return "no-"
          + Stream.concat(Stream.of(lacking.name()), types.stream().map(ResourceType::name))
              .collect(Collectors.joining("-"))
              .toLowerCase(Locale.ROOT);
    }

    /** Gives all users every permission, and takes this one away. */
    Step permissions() {
      ArrayNode creations = JsonNodeFactory.instance.arrayNode();
      for (ResourceType type : PERMISSIONS.keySet()) {
        add(creations, type, "*", AclOperation.ALL, AclPermissionType.ALLOW);
      }
      for (ResourceType type : types) {
        add(creations, type, name(), lacking, AclPermissionType.DENY);
      }
      return new Step(
          ApiKeys.CREATE_ACLS,
          (short) 3,
          JsonNodeFactory.instance.objectNode().set("creations", creations));
    }

    private static void add(
        ArrayNode creations,
        ResourceType type,
        String user,
        AclOperation operation,
        AclPermissionType permission) {
      creations
          .addObject()
          .put("resourceType", type.code())
          .put("resourceName", type == ResourceType.CLUSTER ? "kafka-cluster" : "*")
          .put("resourcePatternType", PatternType.LITERAL.code())
          .put("principal", "User:" + user)
          .put("host", "*")
          .put("operation", operation.code())
          .put("permissionType", permission.code());
    }
  }

  private Users() {}

  /**
   * One for each permission, one for each operation on all resources, and one without any
   * permission.
   */
  static List<Limited> limited() {
    List<Limited> all = new ArrayList<>();
    Map<AclOperation, Set<ResourceType>> byOperation = new EnumMap<>(AclOperation.class);
    PERMISSIONS.forEach((type, operations) -> {
      for (AclOperation operation : operations) {
        all.add(new Limited(operation, EnumSet.of(type)));
        byOperation
            .computeIfAbsent(operation, first -> EnumSet.noneOf(ResourceType.class))
            .add(type);
      }
    });
    byOperation.forEach((operation, types) -> {
      if (types.size() > 1) {
        all.add(new Limited(operation, types));
      }
    });
    all.add(new Limited(AclOperation.ALL, EnumSet.copyOf(PERMISSIONS.keySet())));
    return all;
  }

  /** The servers' JAAS configuration for PLAIN, with which they also log in to themselves. */
  static String jaas() {
    return Stream.concat(Stream.of(ADMIN), limited().stream().map(Limited::name))
        .map(user -> " user_%s=\"%s\"".formatted(user, PASSWORD))
        .collect(
            Collectors.joining(
                "",
                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                    + " username=\"%s\" password=\"%s\"".formatted(ADMIN, PASSWORD),
                ";"));
  }

  static void logIn(WireConnection connection, String user) throws IOException {
    choose(connection, "PLAIN");
    short error = authenticate(connection, "\0" + user + "\0" + PASSWORD);
    if (error != 0) {
      throw new IllegalStateException("login of " + user + " failed with error " + error);
    }
  }

  static void choose(WireConnection connection, String mechanism) throws IOException {
    connection.send(
        ApiKeys.SASL_HANDSHAKE, (short) 1, new SaslHandshakeRequestData().setMechanism(mechanism));
    connection.receive();
  }

  /** Sends a message of the mechanism, and returns the error. */
  static short authenticate(WireConnection connection, String message) throws IOException {
    connection.send(
        ApiKeys.SASL_AUTHENTICATE,
        (short) 2,
        new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(StandardCharsets.UTF_8)));
    return ((SaslAuthenticateResponseData) connection.receive()).errorCode();
  }
}
