package dev.ritsem.broker.registry;

import dev.ritsem.wire.registryclient.RegistryReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** All that the registry can do, with the paths of Confluent's API. */
public final class RegistryOperations {
  private static final String CONTEXTS = "/contexts";

  private RegistryOperations() {}

  /**
   * The table of the API.
   *
   * @param clusterId of the cluster that has the schemas
   */
  public static List<RegistryOperation> all(java.util.function.Supplier<String> clusterId) {
    return Stream.of(
            List.of(
                RegistryOperation.read(
                    "/",
                    "Checks that the registry is available.",
                    session -> RegistryReply.json(Map.of())),
                RegistryOperation.read(
                        CONTEXTS,
                        "Lists the default context and all contexts that contain schemas.",
                        RegistryOperations::contexts)
                    .option("contextPrefix", "Returns only names with this prefix."),
                RegistryOperation.change(
                    "DELETE",
                    CONTEXTS + "/{context}",
                    "Deletes the config and mode of an empty context.",
                    session -> {
                      session.permissions().require(AclOperation.ALTER_CONFIGS, "");
                      String context = session.call().value("context");
                      return session
                          .writer()
                          .decide(state -> SettingControl.removeContext(state, context))
                          .thenApply(removed -> RegistryReply.DONE);
                    }),
                RegistryOperation.read(
                        "/associations/resources/{namespace}/{topic}",
                        "Returns an empty list, for clients that look up associations.",
                        session -> RegistryReply.json(List.of()))
                    .option("resourceType", "Ignored.")
                    .option("associationType", "Ignored."),
                RegistryOperation.read(
                    "/v1/metadata/id",
                    "Returns the cluster ID.",
                    session ->
                        RegistryReply.json(
                            Map.of(
                                "id",
                                "",
                                "scope",
                                Map.of(
                                    "path",
                                    List.of(),
                                    "clusters",
                                    Map.of(
                                        "kafka-cluster",
                                        clusterId.get(),
                                        "schema-registry-cluster",
                                        "schema-registry"))))),
                RegistryOperation.read(
                    "/v1/metadata/version",
                    "Returns the Ritsem version.",
                    session ->
                        RegistryReply.json(
                            Map.of(
                                "version",
                                Optional.ofNullable(
                                        RegistryOperations.class
                                            .getPackage()
                                            .getImplementationVersion())
                                    .orElse("development"),
                                "commitId",
                                "")))),
            SchemaReads.all(),
            SchemaWrites.all(),
            SettingOperations.all())
        .flatMap(List::stream)
        .toList();
  }

  private static RegistryReply contexts(RegistrySession session) {
    String prefix = session.call().parameter("contextPrefix").orElse("");
    return RegistryReply.json(
        session
            .call()
            .page(
                Stream.concat(
                        Stream.of(SubjectName.DEFAULT_CONTEXT),
                        session.state().contexts().values().stream()
                            .filter(ids ->
                                ids.byId().values().stream()
                                    .anyMatch(one -> SchemaReads.mayRead(session, one)))
                            .map(SchemaIds::context))
                    .distinct()
                    .filter(context -> context.startsWith(prefix))
                    .sorted()
                    .toList()));
  }
}
