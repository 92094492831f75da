package dev.ritsem.broker.security.access;

import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclsImage;
import dev.ritsem.broker.metadata.image.ClusterImage;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/**
 * The connection between the cluster's ACLs and a plugin that implements Kafka's
 * ClusterMetadataAuthorizer, for example by extending StandardAuthorizer. It is the counterpart of
 * Kafka's AclPublisher. The interface is in kafka-metadata, which comes with the plugin and not
 * with the node, so all calls use reflection.
 */
final class MetadataAuthorizerPlugin {
  private static final String PACKAGE = "org.apache.kafka.metadata.authorizer.";
  private static final String INTERFACE = PACKAGE + "ClusterMetadataAuthorizer";

  private final Authorizer plugin;
  private final Method toStandardAcl;
  private final Method loadSnapshot;
  private final Method completeInitialLoad;

  /** Null before the first image. The publisher delivers one image at a time. */
  private @Nullable AclsImage loaded;

  private MetadataAuthorizerPlugin(Authorizer plugin) throws ReflectiveOperationException {
    this.plugin = plugin;
    this.toStandardAcl = type("StandardAcl").getMethod("fromAclBinding", AclBinding.class);
    this.loadSnapshot = method("loadSnapshot", Map.class);
    this.completeInitialLoad = method("completeInitialLoad");
  }

  /** Whether a class implements ClusterMetadataAuthorizer. */
  static boolean isImplementedBy(Class<?> type) {
    return type.getName().equals(INTERFACE)
        || Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .anyMatch(MetadataAuthorizerPlugin::isImplementedBy);
  }

  /** From now on, the plugin receives the cluster's ACLs and can change them. */
  static void connect(Authorizer plugin, ImagePublisher images, AclChanges changes)
      throws ReflectiveOperationException {
    MetadataAuthorizerPlugin connection = new MetadataAuthorizerPlugin(plugin);
    Class<?> mutator = connection.type("AclMutator");
    connection
        .method("setAclMutator", mutator)
        .invoke(
            plugin,
            Proxy.newProxyInstance(
                mutator.getClassLoader(), new Class<?>[] {mutator}, mutatorOf(changes)));
    var _ = images.subscribe(connection::load);
  }

  private Class<?> type(String name) throws ClassNotFoundException {
    return Class.forName(PACKAGE + name, false, plugin.getClass().getClassLoader());
  }

  private Method method(String name, Class<?>... parameters) throws ReflectiveOperationException {
    return type("ClusterMetadataAuthorizer").getMethod(name, parameters);
  }

  // Each change creates another image; comparing 10,000 ACLs would cost too much.
  @SuppressWarnings("ReferenceEquality")
  private void load(ClusterImage image) {
    AclsImage acls = AclsImage.of(image);
    if (acls == loaded) {
      return;
    }
    try {
      Map<Uuid, Object> snapshot = new HashMap<>();
      for (AclRecord acl : acls.all()) {
        snapshot.put(idOf(acl), toStandardAcl.invoke(null, AclBindings.binding(acl)));
      }
      loadSnapshot.invoke(plugin, snapshot);
      if (loaded == null) {
        completeInitialLoad.invoke(plugin);
      }
      loaded = acls;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(plugin.getClass().getName() + " cannot load the ACLs", e);
    }
  }

  /**
   * Kafka gives each ACL an id. Ritsem derives it from the ACL, with separators that no name can
   * imitate.
   */
  private static Uuid idOf(AclRecord acl) {
    String text = "%s:%s:%s".formatted(acl.resourceName().length(), acl.principal().length(), acl);
    UUID id = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  // The signatures of AclMutator fix the types of the lists.
  @SuppressWarnings("unchecked")
  private static InvocationHandler mutatorOf(AclChanges changes) {
    return (proxy, method, arguments) ->
        switch (method.getName()) {
          case "createAcls" -> {
            String user = principalOf(arguments[0]);
            yield all(changes.create(user, user, (List<AclBinding>) arguments[1]));
          }
          case "deleteAcls" -> {
            String user = principalOf(arguments[0]);
            yield all(changes.delete(user, user, (List<AclBindingFilter>) arguments[1]));
          }
          default -> method.invoke(changes, arguments); // the methods of Object
        };
  }

  private static String principalOf(Object requestContext) throws ReflectiveOperationException {
    return String.valueOf(requestContext.getClass().getMethod("principal").invoke(requestContext));
  }

  private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> results) {
    return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
  }
}
