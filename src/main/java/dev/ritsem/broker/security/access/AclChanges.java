package dev.ritsem.broker.security.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.broker.metadata.access.AclDeletion;
import dev.ritsem.broker.metadata.access.AclFilter;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclRequest.CreateAclRecords;
import dev.ritsem.broker.metadata.access.AclRequest.DeleteAclRecords;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.controller.RequestLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;

/** Changes of the ACLs in the cluster's metadata, like Kafka's AclMutator. */
final class AclChanges {
  private final Controller controller;

  AclChanges(Controller controller) {
    this.controller = controller;
  }

  /** Creates ACLs for a client, and returns one result for each binding. */
  List<CompletableFuture<AclCreateResult>> create(
      String client, String account, List<AclBinding> bindings) {
    List<CompletableFuture<AclCreateResult>> results = new ArrayList<>();
    List<CompletableFuture<AclCreateResult>> open = new ArrayList<>();
    List<AclRecord> records = new ArrayList<>();
    for (AclBinding binding : bindings) {
      CompletableFuture<AclCreateResult> result = new CompletableFuture<>();
      results.add(result);
      try {
        AclRecord acl = AclBindings.newRecord(binding);
        if (binding.entry().host().isEmpty()) {
          throw new InvalidRequestException("Host pattern cannot be null or empty");
        }
        records.add(acl);
        open.add(result);
      } catch (InvalidRequestException e) {
        result.complete(new AclCreateResult(e));
      }
    }
    if (!records.isEmpty()) {
      Callbacks.onComplete(
          controller.onBehalfOf(client, account).ask(new CreateAclRecords(records)),
          (created, failure) -> {
            AclCreateResult result =
                created == null ? new AclCreateResult(exception(failure)) : AclCreateResult.SUCCESS;
            open.forEach(one -> one.complete(result));
          });
    }
    return results;
  }

  /** Deletes ACLs for a client, and returns one result for each filter. */
  List<CompletableFuture<AclDeleteResult>> delete(
      String client, String account, List<AclBindingFilter> filters) {
    List<CompletableFuture<AclDeleteResult>> results = new ArrayList<>();
    List<CompletableFuture<AclDeleteResult>> open = new ArrayList<>();
    List<AclFilter> valid = new ArrayList<>();
    for (AclBindingFilter filter : filters) {
      CompletableFuture<AclDeleteResult> result = new CompletableFuture<>();
      results.add(result);
      try {
        valid.add(AclBindings.filter(filter));
        open.add(result);
      } catch (InvalidRequestException e) {
        result.complete(new AclDeleteResult(e));
      }
    }
    if (!valid.isEmpty()) {
      Callbacks.onComplete(
          controller.onBehalfOf(client, account).ask(new DeleteAclRecords(valid)),
          (deletions, failure) -> {
            for (int i = 0; i < open.size(); i++) {
              open.get(i)
                  .complete(
                      deletions == null
                          ? new AclDeleteResult(exception(failure))
                          : result(deletions.get(i)));
            }
          });
    }
    return results;
  }

  private static AclDeleteResult result(AclDeletion deletion) {
    return deletion.error() == ErrorCode.NONE
        ? new AclDeleteResult(
            deletion.deleted().stream()
                .map(acl -> new AclBindingDeleteResult(AclBindings.binding(acl)))
                .toList())
        : new AclDeleteResult(
            new InvalidRequestException(
                "Cannot remove more than %s acls in a single delete operation."
                    .formatted(RequestLimits.EVENTS_MAX)));
  }

  private static ApiException exception(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    return cause instanceof WireException refused
        ? Errors.forCode(refused.error().code()).exception(refused.getMessage())
        : new UnknownServerException(cause);
  }
}
