package dev.ritsem.node.internal.feature;

import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.broker.security.access.AccessExplanations;
import dev.ritsem.broker.security.access.AccessSettings;
import dev.ritsem.broker.server.handler.access.CreateAclsHandler;
import dev.ritsem.broker.server.handler.access.DeleteAclsHandler;
import dev.ritsem.broker.server.handler.access.DescribeAclsHandler;
import dev.ritsem.wire.calls.RitsemCalls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.Authorizer;

/** Access control: what clients may do. */
public final class AccessFeature implements Feature {
  @Override
  public List<SettingsCatalogue.Section> settings() {
    return List.of(AccessSettings.section());
  }

  @Override
  public void start(NodeContext node) {
    Authorizer authorizer =
        AccessSettings.authorizer(node.settings(), node.images(), node.controller(), node.clock());
    if (authorizer != null) {
      node.configuration().plugins().add(authorizer);
      node.handlers().addService(services -> services.with(authorizer));
      node.shutdown().onEnd(() -> Utils.closeQuietly(authorizer, "authorizer"));
    }
    AccessExplanations explanations = new AccessExplanations(authorizer);
    node.handlers()
        .calls()
        .addAsync(
            RitsemCalls.EXPLAIN_ACCESS,
            (request, caller) ->
                CompletableFuture.completedFuture(explanations.explain(request, caller)));
    node.handlers()
        .add(ApiKeys.CREATE_ACLS, new CreateAclsHandler(authorizer))
        .add(ApiKeys.DESCRIBE_ACLS, new DescribeAclsHandler(authorizer))
        .add(ApiKeys.DELETE_ACLS, new DeleteAclsHandler(authorizer));
  }
}
