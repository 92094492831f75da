package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.access.ScramAlteration;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.access.ScramRequest.AlterScramCredentials;
import dev.ritsem.broker.metadata.access.ScramResult;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.jspecify.annotations.Nullable;

/**
 * Sets and removes SCRAM credentials of users (KIP-554). Version 0. The client sends the salted
 * password, from which the stored keys are derived.
 */
public final class AlterUserScramCredentialsHandler
    implements RequestHandler<AlterUserScramCredentialsRequestData> {
  private final Controller controller;

  public AlterUserScramCredentialsHandler(Controller controller) {
    this.controller = controller;
  }

  @Override
  public void handle(
      AlterUserScramCredentialsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.ALTER);
    Map<String, ScramResult> refusals = new LinkedHashMap<>();
    List<ScramAlteration> alterations = new ArrayList<>();
    for (ScramCredentialDeletion deletion : request.deletions()) {
      add(deletion.name(), deletion.mechanism(), null, alterations, refusals);
    }
    for (ScramCredentialUpsertion upsertion : request.upsertions()) {
      add(upsertion.name(), upsertion.mechanism(), upsertion, alterations, refusals);
    }
    for (String user : repeated(request)) {
      refusals.putIfAbsent(
          user,
          new ScramResult(
              user,
              ErrorCode.DUPLICATE_RESOURCE,
              "A user credential cannot be altered twice in the same request"));
    }
    alterations.removeIf(one -> refusals.containsKey(one.user()));
    List<ScramResult> refused = List.copyOf(refusals.values());
    if (alterations.isEmpty()) {
      reply.send(response(refused));
      return;
    }
    ResponseSender.sendLazilyWhenDone(
        context.access().asClientOf(controller).ask(new AlterScramCredentials(alterations)),
        done -> response(Stream.concat(refused.stream(), done.stream()).toList()),
        refusal -> {
          List<ScramResult> results = new ArrayList<>(refused);
          alterations.forEach(
              one -> results.add(new ScramResult(one.user(), refusal.error(), refusal.message())));
          return response(results);
        },
        reply);
  }

  private static void add(
      String user,
      byte mechanism,
      @Nullable ScramCredentialUpsertion upsertion,
      List<ScramAlteration> alterations,
      Map<String, ScramResult> refusals) {
    try {
      if (user.isEmpty()) {
        throw new WireException(ErrorCode.UNACCEPTABLE_CREDENTIAL, "Username must not be empty");
      }
      String name = ScramKeys.mechanism(mechanism);
      ScramRecord credential =
          upsertion == null
              ? null
              : ScramKeys.derive(
                  user, name, upsertion.salt(), upsertion.saltedPassword(), upsertion.iterations());
      alterations.add(new ScramAlteration(user, name, credential));
    } catch (WireException e) {
      refusals.putIfAbsent(user, new ScramResult(user, e.error(), e.getMessage()));
    }
  }

  private static Set<String> repeated(AlterUserScramCredentialsRequestData request) {
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new HashSet<>();
    request.deletions().stream()
        .map(ScramCredentialDeletion::name)
        .filter(name -> !seen.add(name))
        .forEach(repeated::add);
    request.upsertions().stream()
        .map(ScramCredentialUpsertion::name)
        .filter(name -> !seen.add(name))
        .forEach(repeated::add);
    return repeated;
  }

  private static AlterUserScramCredentialsResponseData response(List<ScramResult> results) {
    return new AlterUserScramCredentialsResponseData()
        .setResults(
            results.stream()
                .map(result ->
                    new AlterUserScramCredentialsResult()
                        .setUser(result.user())
                        .setErrorCode(result.error().code())
                        .setErrorMessage(result.message()))
                .toList());
  }
}
