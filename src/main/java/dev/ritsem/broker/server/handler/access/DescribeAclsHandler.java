package dev.ritsem.broker.server.handler.access;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.server.KafkaRequests;
import dev.ritsem.broker.server.Reply;
import dev.ritsem.broker.server.RequestContext;
import dev.ritsem.broker.server.RequestHandler;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData.AclDescription;
import org.apache.kafka.common.message.DescribeAclsResponseData.DescribeAclsResource;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/** Lists the ACLs that match a filter. Versions 1 to 3, which differ in their encoding alone. */
public final class DescribeAclsHandler implements RequestHandler<DescribeAclsRequestData> {
  // Kafka groups them in hash tables, which names with equal hashes make slow.
  private static final Comparator<ResourcePattern> PATTERN_ORDER =
      Comparator.comparing(ResourcePattern::resourceType)
          .thenComparing(ResourcePattern::name)
          .thenComparing(ResourcePattern::patternType);
  private static final Comparator<AccessControlEntry> ENTRY_ORDER =
      Comparator.comparing(AccessControlEntry::principal)
          .thenComparing(AccessControlEntry::host)
          .thenComparing(AccessControlEntry::operation)
          .thenComparing(AccessControlEntry::permissionType);

  private final @Nullable Authorizer authorizer;

  /**
   * @param authorizer knows the ACLs; null if access is not controlled
   */
  public DescribeAclsHandler(@Nullable Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  @Override
  public void handle(DescribeAclsRequestData request, RequestContext context, Reply reply) {
    context.access().requireOnCluster(AclOperation.DESCRIBE);
    DescribeAclsRequest parsed = (DescribeAclsRequest) KafkaRequests.parse(context, request);
    Iterable<AclBinding> acls =
        required(authorizer, "No Authorizer is configured on the broker").acls(parsed.filter());
    reply.send(new DescribeAclsResponseData().setResources(byResource(acls)));
  }

  private static List<DescribeAclsResource> byResource(Iterable<AclBinding> acls) {
    Map<ResourcePattern, Set<AccessControlEntry>> entries = new TreeMap<>(PATTERN_ORDER);
    for (AclBinding acl : acls) {
      entries.computeIfAbsent(acl.pattern(), first -> new TreeSet<>(ENTRY_ORDER)).add(acl.entry());
    }
    return entries.entrySet().stream().map(one -> resource(one.getKey(), one.getValue())).toList();
  }

  private static DescribeAclsResource resource(
      ResourcePattern pattern, Set<AccessControlEntry> entries) {
    return new DescribeAclsResource()
        .setResourceType(pattern.resourceType().code())
        .setPatternType(pattern.patternType().code())
        .setResourceName(pattern.name())
        .setAcls(entries.stream().map(DescribeAclsHandler::described).toList());
  }

  private static AclDescription described(AccessControlEntry entry) {
    return new AclDescription()
        .setPrincipal(entry.principal())
        .setHost(entry.host())
        .setOperation(entry.operation().code())
        .setPermissionType(entry.permissionType().code());
  }

  /**
   * The authorizer, without which there are no ACLs.
   *
   * @throws WireException SECURITY_DISABLED
   */
  static Authorizer required(@Nullable Authorizer authorizer, String message) {
    if (authorizer == null) {
      throw new WireException(ErrorCode.SECURITY_DISABLED, message);
    }
    return authorizer;
  }
}
