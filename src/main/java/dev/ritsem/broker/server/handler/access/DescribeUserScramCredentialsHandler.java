package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.broker.metadata.access.ScramImage;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;

/** Lists which users have passwords for SCRAM, and never the passwords' keys. Version 0. */
public final class DescribeUserScramCredentialsHandler
    implements RequestHandler<DescribeUserScramCredentialsRequestData> {
  private final ImagePublisher images;

  public DescribeUserScramCredentialsHandler(ImagePublisher images) {
    this.images = images;
  }

  @Override
  public void handle(
      DescribeUserScramCredentialsRequestData request, RequestContext context, Reply reply) {
    if (request.users() == null) {
      // Kafka's class for this request cannot make an error response without a list.
      request.setUsers(List.of());
    }
    context.access().requireOnCluster(AclOperation.DESCRIBE);
    Map<String, List<CredentialInfo>> known = new LinkedHashMap<>();
    for (ScramRecord credential : ScramImage.of(images.current()).all()) {
      known
          .computeIfAbsent(credential.user(), user -> new ArrayList<>())
          .add(
              new CredentialInfo()
                  .setMechanism(ScramKeys.type(credential.mechanism()))
                  .setIterations(credential.iterations()));
    }
    List<UserName> wanted = request.users();
    Map<String, Integer> times = new LinkedHashMap<>();
    if (wanted.isEmpty()) {
      known.keySet().forEach(user -> times.put(user, 1));
    } else {
      wanted.forEach(user -> times.merge(user.name(), 1, Integer::sum));
    }
    List<DescribeUserScramCredentialsResult> results = new ArrayList<>();
    times.forEach((user, count) -> results.add(result(user, count, known)));
    reply.send(new DescribeUserScramCredentialsResponseData().setResults(results));
  }

  private static DescribeUserScramCredentialsResult result(
      String user, int times, Map<String, List<CredentialInfo>> known) {
    DescribeUserScramCredentialsResult result =
        new DescribeUserScramCredentialsResult().setUser(user);
    List<CredentialInfo> credentials = known.get(user);
    if (times > 1) {
      return result
          .setErrorCode(ErrorCode.DUPLICATE_RESOURCE.code())
          .setErrorMessage(
              "Cannot describe SCRAM credentials for the same user twice in a single request: "
                  + user);
    }
    if (credentials == null) {
      return result
          .setErrorCode(ErrorCode.RESOURCE_NOT_FOUND.code())
          .setErrorMessage("Attempt to describe a user credential that does not exist: " + user);
    }
    return result.setCredentialInfos(credentials);
  }
}
