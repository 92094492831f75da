package dev.ritsem.broker.server.handler.group;

import dev.ritsem.base.LetterCase;
import dev.ritsem.broker.coordinator.group.GroupCoordinator;
import dev.ritsem.broker.coordinator.group.ListGroup;
import dev.ritsem.broker.coordinator.group.type.GroupListing;
import dev.ritsem.broker.security.access.RequestAccess;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import dev.ritsem.broker.server.handler.Refusal;
import dev.ritsem.broker.server.handler.ResponseParts;
import dev.ritsem.broker.server.handler.ResponseSender;
import dev.ritsem.wire.routing.OnlyGroupTag;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Handles ListGroups for the groups that this broker coordinates. Versions 0 to 5: from 4 on with a
 * filter for states (KIP-518), from 5 on for types (KIP-848). Filters ignore case. An {@link
 * OnlyGroupTag} limits the listing to one group.
 */
public final class ListGroupsHandler implements RequestHandler<ListGroupsRequestData> {
  private final GroupCoordinator groups;

  public ListGroupsHandler(GroupCoordinator groups) {
    this.groups = groups;
  }

  @Override
  public void handle(ListGroupsRequestData request, RequestContext context, Reply reply) {
    Predicate<String> states = anyOf(request.statesFilter());
    Predicate<String> types = anyOf(request.typesFilter());
    RequestAccess access = context.access();
    boolean all = access.allowsQuietlyOnCluster(AclOperation.DESCRIBE);
    Predicate<String> visible =
        id -> all || access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, id);
    Function<List<GroupListing>, ApiMessage> response =
        listings ->
            new ListGroupsResponseData()
                .setGroups(
                    listings.stream()
                        .filter(
                            group -> states.test(group.state()) && types.test(group.type().text()))
                        .filter(group -> visible.test(group.groupId()))
                        .map(ListGroupsHandler::line)
                        .toList());
    Function<Refusal, ApiMessage> refused =
        refusal -> new ListGroupsResponseData().setErrorCode(refusal.code());
    String only = OnlyGroupTag.in(request).orElse(null);
    if (only == null) {
      ResponseSender.sendWhenDone(groups.list(), response, refused, reply);
    } else if (visible.test(only)) {
      groups.tell(
          new ListGroup(
              only,
              ResponseParts.<ApiMessage>of(1, parts -> parts.get(0), reply)
                  .at(0, response, refused)));
    } else {
      reply.send(new ListGroupsResponseData());
    }
  }

  /** Whether a value is in the filter; an empty filter accepts all. */
  private static Predicate<String> anyOf(Collection<String> wanted) {
    if (wanted.isEmpty()) {
      return text -> true;
    }
    Set<String> lower = wanted.stream().map(LetterCase::lower).collect(Collectors.toSet());
    return text -> lower.contains(LetterCase.lower(text));
  }

  private static ListedGroup line(GroupListing group) {
    return new ListedGroup()
        .setGroupId(group.groupId())
        .setProtocolType(group.protocolType())
        .setGroupState(group.state())
        .setGroupType(group.type().text());
  }
}
