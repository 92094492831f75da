/**
 * Access control: what clients may do. Request handlers call {@link
 * dev.ritsem.security.access.RequestAccess}. It calls an implementation of Kafka's {@link
 * org.apache.kafka.server.authorizer.Authorizer}: {@link dev.ritsem.security.access.AclAuthorizer},
 * or a plugin. {@link dev.ritsem.security.access.PolicyPlugins} has the operator's policies for new
 * topics and configs.
 *
 * <p>May use: {@code model}, {@code config}, {@code metadata} and kafka-clients. Start reading at
 * {@link dev.ritsem.security.access.AclSearchCore}, which decides.
 */
@NullMarked
package dev.ritsem.security.access;

import org.jspecify.annotations.NullMarked;
