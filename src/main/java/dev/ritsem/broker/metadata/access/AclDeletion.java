package dev.ritsem.broker.metadata.access;

import dev.ritsem.base.ErrorCode;
import java.util.List;

/**
 * The result of one {@link AclFilter} of a deletion.
 *
 * @param error not NONE if the filter matches too many ACLs for one request; none is deleted then
 */
public record AclDeletion(ErrorCode error, List<AclRecord> deleted) {}
