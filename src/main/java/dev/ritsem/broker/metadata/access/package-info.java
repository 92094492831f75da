/**
 * The ACLs of the cluster and the SCRAM credentials of its users. Start reading at {@link
 * dev.ritsem.broker.metadata.access.AclsImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.access;

import org.jspecify.annotations.NullMarked;
