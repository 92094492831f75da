package dev.ritsem.broker.server.handler.cluster;

import dev.ritsem.base.BrokerId;
import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.controller.ChangeVoters;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import dev.ritsem.broker.metadata.quorum.VoterChange;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.ResponseSender;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Takes nodes into the metadata quorum and out of it (KIP-853). A new voter is a member of the
 * cluster, which knows its address; so the endpoints in a request are not used, and neither is its
 * directory: the disk counts that has caught up. Responses are sent when the change is committed.
 */
public final class ChangeVotersHandler {
  private final Controller controller;
  private final ImagePublisher images;

  public ChangeVotersHandler(Controller controller, ImagePublisher images) {
    this.controller = controller;
    this.images = images;
  }

  /** AddRaftVoter, versions 0 and 1. */
  public RequestHandler<AddRaftVoterRequestData> adding() {
    return (request, context, reply) ->
        ResponseSender.sendWhenDone(
            context
                .access()
                .asClientOf(controller)
                .ask(
                    change(
                        context,
                        request.clusterId(),
                        request.voterId(),
                        request.voterDirectoryId(),
                        true)),
            status -> new AddRaftVoterResponseData(),
            refusal ->
                new AddRaftVoterResponseData()
                    .setErrorCode(refusal.code())
                    .setErrorMessage(refusal.message()),
            reply);
  }

  /** RemoveRaftVoter, version 0. */
  public RequestHandler<RemoveRaftVoterRequestData> removing() {
    return (request, context, reply) ->
        ResponseSender.sendWhenDone(
            context
                .access()
                .asClientOf(controller)
                .ask(
                    change(
                        context,
                        request.clusterId(),
                        request.voterId(),
                        request.voterDirectoryId(),
                        false)),
            status -> new RemoveRaftVoterResponseData(),
            refusal ->
                new RemoveRaftVoterResponseData()
                    .setErrorCode(refusal.code())
                    .setErrorMessage(refusal.message()),
            reply);
  }

  private ChangeVoters change(
      RequestContext context,
      @Nullable String clusterId,
      int voter,
      Uuid directory,
      boolean added) {
    context.access().requireOnCluster(AclOperation.ALTER);
    if (clusterId != null && !clusterId.equals(images.current().clusterId())) {
      throw new WireException(
          ErrorCode.INCONSISTENT_CLUSTER_ID,
          "Expected cluster ID %s, but got cluster ID %s"
              .formatted(images.current().clusterId(), clusterId));
    }
    if (voter < 0) {
      throw new WireException(
          ErrorCode.INVALID_REQUEST, "Voter id %s is negative".formatted(voter));
    }
    UUID disk = new UUID(directory.getMostSignificantBits(), directory.getLeastSignificantBits());
    return new ChangeVoters(new VoterChange(new BrokerId(voter), disk, added));
  }
}
