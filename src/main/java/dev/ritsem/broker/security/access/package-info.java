/**
 * Access control: what clients may do. Request handlers call {@link
 * dev.ritsem.broker.security.access.RequestAccess}. It calls an implementation of Kafka's {@link
 * org.apache.kafka.server.authorizer.Authorizer}: {@link
 * dev.ritsem.broker.security.access.AclAuthorizer}, or a plugin. {@link
 * dev.ritsem.broker.security.access.PolicyPlugins} has the operator's policies for new topics and
 * configs.
 *
 * <p>Start reading at {@link dev.ritsem.broker.security.access.AclSearchCore}, which decides.
 */
@NullMarked
package dev.ritsem.broker.security.access;

import org.jspecify.annotations.NullMarked;
